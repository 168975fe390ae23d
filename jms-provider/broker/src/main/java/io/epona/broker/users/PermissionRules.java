package io.epona.broker.users;

import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.pattern.PatternTree;
import io.epona.protocol.Wildcards;
import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rules of a permissions file, one per line. The first matching rule decides, and an action that no rule matches is
 * denied. Immutable and thread-safe.
 *
 * <pre>
 * # allow or deny   roles    rights          destinations
 * allow             billing  receive,browse  queue://orders queue://DLQ.orders
 * </pre>
 */
public final class PermissionRules {
    static final AuthorizationDecision NO_RULE = new AuthorizationDecision(false, 0, "rule=none");
    private static final String ALL = "all";
    private static final int MIN_WORDS = 4;
    /** Matches a comma that separates destinations, as opposed to one inside a name. */
    private static final String NEXT_DESTINATION = ",(?=queue://|topic://|broker$|$)";

    private final List<PermissionRule> rules;
    private final Map<PermissionScope.Kind, PatternTree<PermissionRule>> byPattern =
            new EnumMap<>(PermissionScope.Kind.class);
    private final String suspectDenial;

    private PermissionRules(List<PermissionRule> rules) {
        this.rules = List.copyOf(rules);
        for (PermissionScope.Kind kind : PermissionScope.Kind.values()) {
            byPattern.put(kind, new PatternTree<>());
        }
        rules.forEach(rule -> rule.destinations()
                .forEach(each -> byPattern.get(each.kind()).add(each.pattern().text(), rule)));
        suspectDenial = invisibleEnds(
                        rules.stream().filter(rule -> !rule.isAllowing()).toList())
                .stream()
                .findFirst()
                .orElse("");
    }

    /**
     * Reads a permissions file.
     *
     * @throws IllegalArgumentException if a line is invalid, or a deny rule would not protect what it names; the
     *     message names the file and line
     */
    public static PermissionRules read(Path file) throws IOException {
        PermissionRules read = parse(TextLineReader.all(file), file.toString());
        HiddenPermissionRules.find(read, false).stream().findFirst().ifPresent(hidden -> {
            throw new IllegalArgumentException("invalid permissions file: file=" + file + " line=" + hidden.line()
                    + " reason=deny rule is hidden by an earlier rule, move it above that one or remove it:"
                    + " destination="
                    + hidden.destination() + " hiddenByLine=" + hidden.byLine());
        });
        return read;
    }

    /** Parses each line on its own. */
    static PermissionRules parse(List<String> lines, String file) {
        return new PermissionRules(EntryLine.parseAll(lines, "permissions", file, PermissionRules::parse));
    }

    private static PermissionRule parse(EntryLine line) {
        List<String> words = words(line.text());
        if (ValueText.strip(line.comment()).equals(Wildcards.ANY_WORDS)) {
            // If it was meant as a wildcard, a deny rule without it would protect too little.
            throw new IllegalArgumentException("a lone # is ambiguous: write queue://# or topic://#, or remove it");
        }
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
        Set<Permission> rights = rights(words.get(2), isAllowing);
        List<PermissionRule.DestinationPattern> patterns = new ArrayList<>();
        for (String word : words.subList(MIN_WORDS - 1, words.size())) {
            for (String destination : word.split(NEXT_DESTINATION)) {
                patterns.add(destinationPattern(PermissionScope.parse(destination), rights));
            }
        }
        if (!isAllowing) {
            patterns.forEach(
                    each -> Wildcards.findMistake(each.pattern().text()).ifPresent(mistake -> {
                        throw new IllegalArgumentException(mistake);
                    }));
        }
        return new PermissionRule(
                line.number(), String.join(" ", line.text().split("\\s+")), isAllowing, roles, rights, patterns);
    }

    /** Splits a line into words. A comma-separated list may have spaces after its commas. */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        boolean isListOpen = false;
        for (String word : ValueText.words(text)) {
            if (isListOpen) {
                words.set(words.size() - 1, words.getLast() + word);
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
            if (!role.equals(PermissionRule.EVERYBODY)) {
                User.checkRole(role);
            }
            roles.add(role);
        }
        if (!isAllowing && roles.contains(User.ADMIN)) {
            throw new IllegalArgumentException("role has all permissions and cannot be denied: role=" + User.ADMIN);
        }
        return roles;
    }

    private static Set<Permission> rights(String list, boolean isAllowing) {
        if (list.equals(ALL)) {
            // A team that may do everything on its own queues must still not be able to forge senders there.
            return isAllowing
                    ? EnumSet.complementOf(EnumSet.of(Permission.IMPERSONATE))
                    : EnumSet.allOf(Permission.class);
        }
        Set<Permission> rights = EnumSet.noneOf(Permission.class);
        for (String right : list.split(",", -1)) {
            rights.add(Permission.named(right));
        }
        return rights;
    }

    private static PermissionRule.DestinationPattern destinationPattern(PermissionScope scope, Set<Permission> rights) {
        if (scope == PermissionScope.BROKER && !rights.contains(Permission.ADMINISTER)) {
            throw new IllegalArgumentException(
                    "only the administer permission applies to the broker: rights=" + rights);
        }
        for (String word : Wildcards.words(scope.name())) {
            if (word.length() > 1 && (word.contains(Wildcards.ONE_WORD) || word.contains(Wildcards.ANY_WORDS))) {
                throw new IllegalArgumentException("wildcards * and # must be whole words between dots: word=" + word);
            }
        }
        return new PermissionRule.DestinationPattern(scope.kind(), NamePattern.of(scope.name()));
    }

    List<PermissionRule> rules() {
        return rules;
    }

    /** @param roles the user's roles; empty for an anonymous client */
    AuthorizationDecision decide(Set<String> roles, Permission permission, PermissionScope scope) {
        for (PermissionRule rule : candidatesFor(scope)) {
            if (rule.appliesTo(roles, permission) && rule.decides(scope)) {
                return rule.decision();
            }
        }
        return NO_RULE;
    }

    /** The rules that may decide about a scope, in the order of the file. A rule may follow itself. */
    List<PermissionRule> candidatesFor(PermissionScope scope) {
        // The tree cannot rule out anything for a pattern that begins with any words.
        if (scope.name().startsWith(Wildcards.ANY_WORDS)) {
            return rules;
        }
        return byPattern.get(scope.kind()).mayOverlap(scope.name());
    }

    /** Describes the patterns that are probably in another product's syntax. Only allow rules can have them. */
    public List<String> suspectPatterns() {
        return suspectPatterns(rules);
    }

    /**
     * Describes the patterns that are probably mistyped or in another product's syntax, and the allow rules that
     * earlier ones hide.
     */
    public List<String> warnings() {
        List<String> warnings = suspectPatterns(rules);
        warnings.addAll(invisibleEnds(rules));
        HiddenPermissionRules.find(this, true)
                .forEach(hidden -> warnings.add("rule is hidden by an earlier one, because the first match wins:"
                        + " destination=" + hidden.destination() + " line=" + hidden.line() + " hiddenByLine="
                        + hidden.byLine()));
        return warnings;
    }

    private static List<String> invisibleEnds(List<PermissionRule> rules) {
        List<String> warnings = new ArrayList<>();
        for (PermissionRule rule : rules) {
            rule.destinations().stream()
                    .map(destination -> destination.pattern().text())
                    .filter(name -> !ValueText.strip(name).equals(name.trim()))
                    .forEach(name -> warnings.add("name begins or ends with an invisible character: pattern=" + name
                            + " line=" + rule.line()));
        }
        return warnings;
    }

    /** Describes the first name in a deny rule that is probably mistyped; empty if there is none. */
    String suspectDenial() {
        return suspectDenial;
    }

    private static List<String> suspectPatterns(List<PermissionRule> rules) {
        List<String> warnings = new ArrayList<>();
        for (PermissionRule rule : rules) {
            for (PermissionRule.DestinationPattern destinationPattern : rule.destinations()) {
                Wildcards.findMistake(destinationPattern.pattern().text())
                        .ifPresent(mistake -> warnings.add(mistake + " line=" + rule.line()));
            }
        }
        return warnings;
    }

    /** Whether the roles have a permission on every possible queue, or topic. */
    boolean allowsAll(Set<String> roles, Permission permission, PermissionScope.Kind kind) {
        for (PermissionRule rule : rules) {
            boolean decides = rule.appliesTo(roles, permission)
                    && rule.destinations().stream()
                            .filter(destinationPattern -> destinationPattern.kind() == kind)
                            .anyMatch(destinationPattern -> !rule.isAllowing()
                                    || destinationPattern.pattern().covers(Wildcards.ANY_WORDS));
            if (decides) {
                return rule.isAllowing();
            }
        }
        return false;
    }

    /**
     * Whether the roles have a permission on some queue or topic. Errs towards true if only several deny patterns
     * together cover an allow pattern.
     */
    boolean allowsAny(Set<String> roles, Permission permission) {
        List<PermissionRule.DestinationPattern> denied = new ArrayList<>();
        for (PermissionRule rule : rules) {
            if (!rule.appliesTo(roles, permission)) {
                continue;
            }
            if (!rule.isAllowing()) {
                denied.addAll(rule.destinations());
            } else if (rule.destinations().stream()
                    .filter(allowed -> allowed.kind() != PermissionScope.Kind.BROKER)
                    .anyMatch(allowed -> denied.stream().noneMatch(denial -> denial.covers(allowed)))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether everybody who may send to a destination or receive from it may also create it, whatever their combination
     * of roles. Errs towards false. An administrator of the broker does not count as a receiver, since a backup needs
     * that permission on all topics.
     */
    boolean allowsUsersToCreate(PermissionScope destination) {
        return allowsToCreate(destination, EnumSet.of(Permission.SEND, Permission.RECEIVE));
    }

    /** As {@link #allowsUsersToCreate}, for those who have one of these permissions. */
    boolean allowsToCreate(PermissionScope destination, Set<Permission> uses) {
        Set<String> users = new HashSet<>();
        Set<String> creators = new HashSet<>();
        boolean mayBeDenied = false;
        for (PermissionRule rule : candidatesFor(destination)) {
            if (!rule.decides(destination)) {
                continue;
            }
            boolean creates = rule.rights().contains(Permission.CREATE);
            if (!rule.isAllowing()) {
                // Denying creation is harmless if the rule also denies every use, and all roles that earlier rules let
                // use the destination may create it.
                mayBeDenied |= creates && !(rule.rights().containsAll(uses) && covers(creators, users));
            } else if (creates && !mayBeDenied) {
                creators.addAll(rule.roles());
            }
            if (rule.isAllowing() && !Collections.disjoint(rule.rights(), uses)) {
                rule.roles().stream()
                        .filter(role -> rule.rights().contains(Permission.SEND) || !administersBroker(role))
                        .forEach(users::add);
            }
        }
        return covers(creators, users);
    }

    /**
     * Whether a rule names a topic with more than wildcards, and either denies it to these roles or lets somebody use
     * it. The topic's name may be a pattern.
     */
    boolean reserves(PermissionScope topic, Set<String> roles, Permission permission) {
        PermissionRule.DestinationPattern wanted =
                new PermissionRule.DestinationPattern(topic.kind(), NamePattern.of(topic.name()));
        return candidatesFor(topic).stream()
                .filter(rule ->
                        rule.destinations().stream().anyMatch(each -> each.hasLiteralWord() && wanted.overlaps(each)))
                .anyMatch(rule -> rule.isAllowing() ? hasUsers(rule) : rule.appliesTo(roles, permission));
    }

    /** Whether an allow rule lets somebody send or receive, other than for a backup. */
    private boolean hasUsers(PermissionRule rule) {
        return rule.rights().contains(Permission.SEND)
                || rule.rights().contains(Permission.RECEIVE)
                        && !rule.roles().stream().allMatch(this::administersBroker);
    }

    private boolean administersBroker(String role) {
        return decide(Set.of(role), Permission.ADMINISTER, PermissionScope.BROKER)
                .isAllowed();
    }

    private static boolean covers(Set<String> roles, Set<String> others) {
        return roles.contains(PermissionRule.EVERYBODY)
                || others.stream().allMatch(role -> roles.contains(role) || role.equals(User.ADMIN));
    }

    /** Describes the rules that name an unknown role, which may be a typo. */
    public List<String> unknownRoles(Set<String> knownRoles) {
        List<String> strangers = new ArrayList<>();
        for (PermissionRule rule : rules) {
            for (String role : rule.roles()) {
                if (!role.equals(PermissionRule.EVERYBODY) && !role.equals(User.ADMIN) && !knownRoles.contains(role)) {
                    strangers.add("role=" + role + " line=" + rule.line());
                }
            }
        }
        return strangers;
    }
}
