package io.epona.broker.users;

import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of a quota file, one per line. For each quota, the first rule that matches the user and sets it decides.
 * Immutable and thread-safe.
 *
 * <pre>
 * user:alice  connections=unlimited
 * role:shop   connections=20 sendBytesPerSecond=1MB  # the web shop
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
    /** A value may contain a space, as in {@code 20 MB}, so it ends only at the next key. */
    private static final Pattern NEXT_QUOTA = Pattern.compile(" (?=[^ =]+ ?=)");

    private final List<Rule> rules;
    private final Map<String, List<Rule>> bySubject;

    /** @param text the rule with single spaces and plain values, which shards compare */
    private record Rule(int line, String text, String subject, Map<Quota, Long> values) {}

    private QuotaRules(List<Rule> rules) {
        this.rules = List.copyOf(rules);
        this.bySubject = rules.stream().collect(Collectors.groupingBy(Rule::subject));
    }

    /** The subjects of the rules that match a client, whose name is null if it is anonymous. */
    private static Stream<String> subjectsOf(String name, Set<String> roles) {
        return Stream.concat(
                Stream.of(PermissionRule.EVERYBODY, name == null ? ANONYMOUS : USER + name),
                roles.stream().map(role -> ROLE + role));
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
        return new QuotaRules(EntryLine.parseAll(lines, "quota", file, QuotaRules::rule));
    }

    private static Rule rule(EntryLine line) {
        List<String> words = ValueText.literalWords(ValueText.strip(line.text()));
        String subject = words.getFirst();
        checkSubject(subject);
        if (words.size() == 1) {
            throw new IllegalArgumentException("expected at least one quota, such as connections=10");
        }
        Map<Quota, Long> values = new EnumMap<>(Quota.class);
        StringJoiner text = new StringJoiner(" ").add(subject);
        for (String pair : NEXT_QUOTA.split(String.join(" ", words.subList(1, words.size())))) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("expected quota=value: word=" + pair);
            }
            Quota quota = Quota.named(ValueText.strip(pair.substring(0, equals)));
            String plain = quota.unit().toPlain(ValueText.value(pair.substring(equals + 1)));
            if (values.put(quota, value(quota, plain)) != null) {
                throw new IllegalArgumentException("quota is set twice: quota=" + quota.key());
            }
            text.add(quota.key() + "=" + plain.toLowerCase(Locale.ROOT));
        }
        return new Rule(line.number(), text.toString(), subject, values);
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
        if (text.equalsIgnoreCase(UNLIMITED)) {
            return NO_LIMIT;
        }
        long value = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : NO_LIMIT;
        if (value < quota.minimum() || value > MAX_VALUE) {
            throw new IllegalArgumentException("value must be " + UNLIMITED + " or a whole number in the range: quota="
                    + quota.key() + " value=" + text + " range=" + quota.minimum() + ".." + MAX_VALUE
                    + quota.unit().hint(text));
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
        List<Rule> matching = subjectsOf(name, roles)
                .flatMap(subject -> bySubject.getOrDefault(subject, List.of()).stream())
                .sorted(Comparator.comparingInt(Rule::line))
                .toList();
        for (Rule rule : matching) {
            rule.values().forEach((quota, value) -> limits.putIfAbsent(quota, new QuotaLimit(value, rule.line())));
        }
        limits.values().removeIf(limit -> limit.value() == NO_LIMIT);
        return limits;
    }

    List<String> texts() {
        return rules.stream().map(Rule::text).toList();
    }

    /** Describes the rules that match none of these users by name or role, which may be typos. */
    public List<String> unknownSubjects(List<User> users) {
        Set<String> known = users.stream()
                .flatMap(user -> subjectsOf(user.name(), user.roles()))
                .collect(Collectors.toSet());
        return rules.stream()
                .filter(rule ->
                        rule.subject().startsWith(USER) || rule.subject().startsWith(ROLE))
                .filter(rule -> !known.contains(rule.subject()))
                .map(rule -> "subject=" + rule.subject() + " line=" + rule.line())
                .toList();
    }

    /**
     * Describes the quotas that never apply, because an earlier line sets another value for everyone whom they match.
     *
     * @param users their roles tell whether the line of a role hides that of a user
     */
    public List<String> hiddenRules(List<User> users) {
        Map<String, Set<String>> roles = new HashMap<>();
        users.forEach(user -> roles.put(USER + user.name(), user.roles()));
        List<String> warnings = new ArrayList<>();
        Map<Quota, Map<String, Rule>> firstRules = new EnumMap<>(Quota.class);
        for (Rule rule : rules) {
            List<String> subjects = new ArrayList<>(List.of(PermissionRule.EVERYBODY, rule.subject()));
            roles.getOrDefault(rule.subject(), Set.of()).forEach(role -> subjects.add(ROLE + role));
            rule.values().forEach((quota, value) -> {
                Map<String, Rule> firsts = firstRules.computeIfAbsent(quota, _ -> new HashMap<>());
                subjects.stream()
                        .map(firsts::get)
                        .filter(Objects::nonNull)
                        .min(Comparator.comparingInt(Rule::line))
                        .filter(first -> !first.values().get(quota).equals(value))
                        .ifPresent(first ->
                                warnings.add("rule is hidden by an earlier one, because the first match wins: subject="
                                        + rule.subject() + " quota=" + quota.key() + " line=" + rule.line()
                                        + " hiddenByLine=" + first.line()));
                firsts.putIfAbsent(rule.subject(), rule);
            });
        }
        return warnings;
    }
}
