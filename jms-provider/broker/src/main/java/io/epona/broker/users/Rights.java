package io.epona.broker.users;

import io.epona.broker.settings.NamePattern;
import io.epona.protocol.Wildcards;
import io.epona.protocol.text.TextLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules of a permissions file, one per line. The first matching rule decides, and an action that no rule matches is
 * denied. Immutable and thread-safe.
 *
 * <pre>
 * # allow or deny   roles    rights          destinations
 * allow             billing  receive,browse  queue://orders queue://DLQ.orders
 * </pre>
 */
public final class Rights {
    private static final Decision NO_RULE = new Decision(false, 0, "rule=none");
    private static final String ALL = "all";
    private static final int MIN_WORDS = 4;
    /** Matches a comma that separates destinations, as opposed to one inside a name. */
    private static final String NEXT_DESTINATION = ",(?=queue://|topic://|broker$|$)";
    /** A name that contains spaces is quoted. */
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    private final List<Rule> rules;

    private Rights(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /**
     * Reads a permissions file.
     *
     * @throws IllegalArgumentException if a line is invalid; the message names the file and line
     */
    public static Rights read(Path file) throws IOException {
        List<Rule> rules = new ArrayList<>();
        int number = 0;
        for (String line : TextLines.all(file)) {
            number++;
            String text = line.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            try {
                rules.add(parse(number, text));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid permissions file: file=" + file + " line=" + number + " reason=" + e.getMessage(),
                        e);
            }
        }
        return new Rights(rules);
    }

    private static Rule parse(int line, String text) {
        List<String> words = words(text);
        if (words.size() < MIN_WORDS) {
            throw new IllegalArgumentException(
                    "expected allow or deny, roles, permissions and destinations, separated by spaces: words="
                            + words.size());
        }
        boolean isAllowing = words.get(0).equals("allow");
        if (!isAllowing && !words.get(0).equals("deny")) {
            throw new IllegalArgumentException("a line must begin with allow or deny: word=" + words.get(0));
        }
        Set<String> roles = roles(words.get(1), isAllowing);
        Set<Right> rights = rights(words.get(2));
        List<Rule.Place> places = new ArrayList<>();
        for (String word : words.subList(MIN_WORDS - 1, words.size())) {
            for (String destination : word.split(NEXT_DESTINATION)) {
                places.add(place(Scope.parse(destination), rights));
            }
        }
        return new Rule(line, String.join(" ", text.split("\\s+")), isAllowing, roles, rights, places);
    }

    /** Splits a line into words. A comma-separated list may have spaces after its commas. */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(text);
        boolean isListOpen = false;
        while (matcher.find()) {
            String word = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
            if (isListOpen) {
                words.set(words.size() - 1, words.get(words.size() - 1) + word);
            } else {
                words.add(word);
            }
            isListOpen = word.endsWith(",") && words.size() < MIN_WORDS;
        }
        return words;
    }

    private static Set<String> roles(String list, boolean isAllowing) {
        Set<String> roles = new TreeSet<>();
        for (String role : list.split(",", -1)) {
            if (!role.equals(Rule.EVERYBODY)) {
                User.checkRole(role);
            }
            roles.add(role);
        }
        if (!isAllowing && roles.contains(User.ADMIN)) {
            throw new IllegalArgumentException("role has all permissions and cannot be denied: role=" + User.ADMIN);
        }
        return roles;
    }

    private static Set<Right> rights(String list) {
        if (list.equals(ALL)) {
            return EnumSet.allOf(Right.class);
        }
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String right : list.split(",", -1)) {
            rights.add(Right.named(right));
        }
        return rights;
    }

    private static Rule.Place place(Scope scope, Set<Right> rights) {
        if (scope == Scope.BROKER && !rights.contains(Right.ADMINISTER)) {
            throw new IllegalArgumentException("only the administer permission applies to the broker: rights=" + rights);
        }
        for (String word : Wildcards.words(scope.name())) {
            if (word.length() > 1 && (word.contains(Wildcards.ONE_WORD) || word.contains(Wildcards.ANY_WORDS))) {
                throw new IllegalArgumentException("wildcards * and # must be whole words between dots: word=" + word);
            }
        }
        return new Rule.Place(scope.kind(), NamePattern.of(scope.name()));
    }

    List<Rule> rules() {
        return rules;
    }

    /** @param roles the user's roles; empty for an anonymous client */
    Decision decide(Set<String> roles, Right right, Scope scope) {
        for (Rule rule : rules) {
            if (rule.isAbout(roles, right) && rule.decides(scope)) {
                return rule.decision();
            }
        }
        return NO_RULE;
    }

    /** Describes the rules that name an unknown role, which may be a typo. */
    public List<String> strangers(Set<String> knownRoles) {
        List<String> strangers = new ArrayList<>();
        for (Rule rule : rules) {
            for (String role : rule.roles()) {
                if (!role.equals(Rule.EVERYBODY) && !role.equals(User.ADMIN) && !knownRoles.contains(role)) {
                    strangers.add("role=" + role + " line=" + rule.line());
                }
            }
        }
        return strangers;
    }
}
