package io.epona.broker.users;

import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules of a quota file, one per line. For each quota, the first rule that matches the user and sets it decides. Immutable and
 * thread-safe.
 *
 * <pre>
 * user:alice  connections=unlimited
 * role:shop   connections=20 sendBytesPerSecond=1000000
 * </pre>
 */
public final class QuotaRules {
    private static final String USER = "user:";
    private static final String ROLE = "role:";
    private static final String ANONYMOUS = "anonymous";
    private static final String UNLIMITED = "unlimited";
    private static final long NO_LIMIT = -1;

    /** A token bucket counts in floating point, which is exact far beyond this. */
    private static final long MAX_VALUE = 1_000_000_000_000L;

    private final List<Rule> rules;

    /** @param text the line, with single spaces */
    private record Rule(int line, String text, String subject, Map<Quota, Long> values) {
        boolean matches(String name, Set<String> roles) {
            if (subject.startsWith(ROLE)) {
                return roles.contains(subject.substring(ROLE.length()));
            }
            return subject.equals(PermissionRule.EVERYBODY) || subject.equals(name == null ? ANONYMOUS : USER + name);
        }
    }

    private QuotaRules(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /**
     * Reads a quota file.
     *
     * @throws IllegalArgumentException if a line is invalid; the message names the file and line
     */
    public static QuotaRules read(Path file) throws IOException {
        return parse(TextLineReader.all(file), file.toString());
    }

    /** Like {@link #read}, for the lines of a file. */
    public static QuotaRules parse(List<String> lines, String file) {
        List<Rule> rules = new ArrayList<>();
        int number = 0;
        for (String line : lines) {
            number++;
            String text = line.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            try {
                rules.add(rule(number, List.of(text.split("\\s+"))));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid quota file: file=" + file + " line=" + number + " reason=" + e.getMessage(), e);
            }
        }
        return new QuotaRules(rules);
    }

    private static Rule rule(int line, List<String> words) {
        checkSubject(words.get(0));
        if (words.size() == 1) {
            throw new IllegalArgumentException("expected at least one quota, such as connections=10");
        }
        Map<Quota, Long> values = new EnumMap<>(Quota.class);
        for (String word : words.subList(1, words.size())) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("expected quota=value, without spaces: word=" + word);
            }
            Quota quota = Quota.named(word.substring(0, equals));
            if (values.put(quota, value(quota, word.substring(equals + 1))) != null) {
                throw new IllegalArgumentException("quota is set twice: quota=" + quota.key());
            }
        }
        return new Rule(line, String.join(" ", words), words.get(0), values);
    }

    private static void checkSubject(String subject) {
        if (subject.equals(ROLE + User.ADMIN)) {
            throw new IllegalArgumentException("role is exempt from quotas: role=" + User.ADMIN);
        } else if (subject.startsWith(ROLE)) {
            User.checkRole(subject.substring(ROLE.length()));
        } else if (subject.startsWith(USER)) {
            User.checkName(subject.substring(USER.length()));
        } else if (!subject.equals(ANONYMOUS) && !subject.equals(PermissionRule.EVERYBODY)) {
            throw new IllegalArgumentException(
                    "a line must begin with user:NAME, role:NAME, anonymous or *: word=" + subject);
        }
    }

    private static long value(Quota quota, String text) {
        if (text.equals(UNLIMITED)) {
            return NO_LIMIT;
        }
        long value = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : NO_LIMIT;
        if (value < quota.minimum() || value > MAX_VALUE) {
            throw new IllegalArgumentException("value must be " + UNLIMITED + " or a whole number in the range: quota="
                    + quota.key() + " value=" + text + " range=" + quota.minimum() + ".." + MAX_VALUE);
        }
        return value;
    }

    /**
     * Returns the quotas that limit a user, in their order of declaration.
     *
     * @param name null for an anonymous client
     */
    Map<Quota, QuotaLimit> limitsOf(String name, Set<String> roles) {
        Map<Quota, QuotaLimit> limits = new EnumMap<>(Quota.class);
        for (Rule rule : rules) {
            if (rule.matches(name, roles)) {
                rule.values().forEach((quota, value) -> limits.putIfAbsent(quota, new QuotaLimit(value, rule.line())));
            }
        }
        limits.values().removeIf(limit -> limit.value() == NO_LIMIT);
        return limits;
    }

    List<String> texts() {
        return rules.stream().map(Rule::text).toList();
    }

    /** Describes the rules that match none of these users by name or role, which may be typos. */
    public List<String> unknownSubjects(List<User> users) {
        return rules.stream()
                .filter(rule ->
                        rule.subject().startsWith(USER) || rule.subject().startsWith(ROLE))
                .filter(rule -> users.stream().noneMatch(user -> rule.matches(user.name(), user.roles())))
                .map(rule -> "subject=" + rule.subject() + " line=" + rule.line())
                .toList();
    }
}
