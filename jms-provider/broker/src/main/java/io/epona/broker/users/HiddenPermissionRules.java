package io.epona.broker.users;

import io.epona.broker.settings.pattern.PatternTree;
import io.epona.broker.users.PermissionRule.DestinationPattern;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the destinations of a rule that earlier rules decide for all of its roles and permissions, at least once the
 * other way. A rule that is only partly hidden has an ordinary exception, and one that is only repeated does no harm.
 *
 * <p>A deny rule is also hidden if it comes too late to make an exception to a wider allow rule, and the rest of what
 * it denies is allowed by no later rule anyway.
 */
final class HiddenPermissionRules {
    private final PermissionRules rules;
    // The patterns of the earlier rules. A generated file has thousands, so no rule is compared with all of them.
    private final Map<PermissionScope, EarlierPattern> earlierByScope = new HashMap<>();
    private final Map<PermissionScope.Kind, PatternTree<EarlierPattern>> earlier =
            new EnumMap<>(PermissionScope.Kind.class);

    /** A destination of the rule in one line, which the rule in an earlier line decides. */
    record Hidden(int line, PermissionScope destination, int byLine) {}

    /** A pattern, and for each role the rules that name both. */
    private record EarlierPattern(DestinationPattern pattern, Map<String, List<PermissionRule>> byRole) {}

    private HiddenPermissionRules(PermissionRules rules) {
        this.rules = rules;
    }

    /** @param isAllowing whether to find allow rules or deny rules */
    static List<Hidden> find(PermissionRules rules, boolean isAllowing) {
        boolean hasDenial = !rules.rules().stream().allMatch(PermissionRule::isAllowing);
        return hasDenial ? new HiddenPermissionRules(rules).find(isAllowing) : List.of();
    }

    private List<Hidden> find(boolean isAllowing) {
        List<Hidden> found = new ArrayList<>();
        for (PermissionRule rule : rules.rules()) {
            if (rule.isAllowing() == isAllowing) {
                for (DestinationPattern destination : rule.destinations()) {
                    hidingRule(rule, destination)
                            .ifPresent(first -> found.add(new Hidden(rule.line(), destination.scope(), first.line())));
                }
            }
            rule.destinations().forEach(destination -> addEarlier(rule, destination));
        }
        return found;
    }

    private void addEarlier(PermissionRule rule, DestinationPattern destination) {
        EarlierPattern pattern = earlierByScope.computeIfAbsent(destination.scope(), scope -> {
            EarlierPattern added = new EarlierPattern(destination, new LinkedHashMap<>(2));
            earlierOf(scope.kind()).add(scope.name(), added);
            return added;
        });
        for (String role : rule.roles()) {
            pattern.byRole().computeIfAbsent(role, _ -> new ArrayList<>(1)).add(rule);
        }
    }

    private PatternTree<EarlierPattern> earlierOf(PermissionScope.Kind kind) {
        return earlier.computeIfAbsent(kind, _ -> new PatternTree<>());
    }

    private Optional<PermissionRule> hidingRule(PermissionRule rule, DestinationPattern destination) {
        List<EarlierPattern> covering = earlierOf(destination.kind())
                .matching(destination.pattern().text())
                .stream()
                .filter(each -> each.pattern().covers(destination))
                .toList();
        if (covering.isEmpty()) {
            return Optional.empty();
        }
        List<PermissionRule> deciding = new ArrayList<>();
        Set<Permission> rest = EnumSet.noneOf(Permission.class);
        for (String role : rolesOf(rule, covering)) {
            for (Permission permission : rule.rights()) {
                if (destination.kind() == PermissionScope.Kind.BROKER && permission != Permission.ADMINISTER) {
                    continue;
                }
                Optional<PermissionRule> first = firstFor(role, permission, covering);
                first.filter(other -> other.isAllowing() != rule.isAllowing()).ifPresent(deciding::add);
                if (first.isEmpty() && rule.isAllowing()) {
                    return Optional.empty();
                } else if (first.isEmpty() && permission != Permission.IMPERSONATE) {
                    // "allow all" hides "deny all", although it leaves out that permission.
                    rest.add(permission);
                }
            }
        }
        if (!rest.isEmpty()) {
            // After an allow rule for the same destinations, "deny all" merely says that the rest is denied.
            deciding.removeIf(other -> other.destinations().stream()
                    .noneMatch(each -> each.covers(destination) && !destination.covers(each)));
        }
        return deciding.stream()
                .findFirst()
                .filter(_ -> rest.stream().noneMatch(each -> isAllowedAfter(rule, each, destination, covering)));
    }

    /** A deny rule for everybody is also meant for the roles of the earlier rules. */
    private static Set<String> rolesOf(PermissionRule rule, List<EarlierPattern> covering) {
        Set<String> roles = new LinkedHashSet<>(rule.roles());
        if (!rule.isAllowing() && roles.contains(PermissionRule.EVERYBODY)) {
            covering.forEach(each -> roles.addAll(each.byRole().keySet()));
        }
        return roles;
    }

    private static Optional<PermissionRule> firstFor(
            String role, Permission permission, List<EarlierPattern> covering) {
        PermissionRule first = null;
        for (EarlierPattern pattern : covering) {
            for (String named : List.of(role, PermissionRule.EVERYBODY)) {
                for (PermissionRule rule : pattern.byRole().getOrDefault(named, List.of())) {
                    if (rule.rights().contains(permission) && (first == null || rule.line() < first.line())) {
                        first = rule;
                    }
                }
            }
        }
        return Optional.ofNullable(first);
    }

    /** Any role that the covering rules leave undecided counts, because a user can have several. */
    private boolean isAllowedAfter(
            PermissionRule denial,
            Permission permission,
            DestinationPattern destination,
            List<EarlierPattern> covering) {
        return rules.candidatesFor(destination.scope()).stream()
                .anyMatch(rule -> rule.line() > denial.line()
                        && rule.isAllowing()
                        && rule.rights().contains(permission)
                        && rule.destinations().stream().anyMatch(destination::overlaps)
                        && rule.roles().stream()
                                .anyMatch(role ->
                                        firstFor(role, permission, covering).isEmpty()));
    }
}
