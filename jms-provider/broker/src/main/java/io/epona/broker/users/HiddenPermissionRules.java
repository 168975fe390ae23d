package io.epona.broker.users;

import io.epona.broker.users.PermissionRule.DestinationPattern;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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
    private HiddenPermissionRules() {}

    /** A destination of the rule in one line, which the rule in an earlier line decides. */
    record Hidden(int line, PermissionScope destination, int byLine) {}

    /** @param isAllowing whether to find allow rules or deny rules */
    static List<Hidden> find(List<PermissionRule> rules, boolean isAllowing) {
        List<Hidden> found = new ArrayList<>();
        List<PermissionRule> opposite = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            PermissionRule rule = rules.get(i);
            if (rule.isAllowing() != isAllowing) {
                opposite.add(rule);
                continue;
            }
            for (DestinationPattern destination : rule.destinations()) {
                // This filter avoids comparing all pairs in a generated file of thousands of allow rules.
                if (opposite.stream().anyMatch(other -> covers(other, destination))) {
                    PermissionScope scope = new PermissionScope(
                            destination.kind(), destination.pattern().text());
                    hidingRule(rule, destination, rules.subList(0, i), rules.subList(i + 1, rules.size()))
                            .ifPresent(first -> found.add(new Hidden(rule.line(), scope, first.line())));
                }
            }
        }
        return found;
    }

    private static Optional<PermissionRule> hidingRule(
            PermissionRule rule,
            DestinationPattern destination,
            List<PermissionRule> earlier,
            List<PermissionRule> later) {
        List<PermissionRule> deciding = new ArrayList<>();
        boolean hasRest = false;
        List<PermissionRule> covering =
                earlier.stream().filter(other -> covers(other, destination)).toList();
        for (String role : rolesOf(rule, covering)) {
            for (Permission permission : rule.rights()) {
                if (destination.kind() == PermissionScope.Kind.BROKER && permission != Permission.ADMINISTER) {
                    continue;
                }
                Optional<PermissionRule> first = firstFor(role, permission, covering);
                first.ifPresent(deciding::add);
                // "allow all" hides "deny all", although it leaves out this permission.
                if (first.isEmpty() && (permission != Permission.IMPERSONATE || rule.isAllowing())) {
                    if (rule.isAllowing() || allows(later, permission, destination, covering)) {
                        return Optional.empty();
                    }
                    hasRest = true;
                }
            }
        }
        deciding.removeIf(other -> other.isAllowing() == rule.isAllowing());
        if (hasRest) {
            // After an allow rule for the same destinations, "deny all" merely says that the rest is denied.
            deciding.removeIf(other -> other.destinations().stream()
                    .noneMatch(each -> each.covers(destination) && !destination.covers(each)));
        }
        return deciding.stream().findFirst();
    }

    /** A deny rule for everybody is also meant for the roles of the earlier rules. */
    private static Set<String> rolesOf(PermissionRule rule, List<PermissionRule> covering) {
        Set<String> roles = new LinkedHashSet<>(rule.roles());
        if (!rule.isAllowing() && roles.contains(PermissionRule.EVERYBODY)) {
            covering.forEach(other -> roles.addAll(other.roles()));
        }
        return roles;
    }

    private static Optional<PermissionRule> firstFor(String role, Permission permission, List<PermissionRule> rules) {
        return rules.stream()
                .filter(rule -> rule.appliesTo(Set.of(role), permission))
                .findFirst();
    }

    /** Any role that the covering rules leave undecided counts, because a user can have several. */
    private static boolean allows(
            List<PermissionRule> later,
            Permission permission,
            DestinationPattern destination,
            List<PermissionRule> covering) {
        return later.stream()
                .anyMatch(rule -> rule.isAllowing()
                        && rule.rights().contains(permission)
                        && rule.destinations().stream().anyMatch(destination::overlaps)
                        && rule.roles().stream()
                                .anyMatch(role ->
                                        firstFor(role, permission, covering).isEmpty()));
    }

    private static boolean covers(PermissionRule rule, DestinationPattern destination) {
        return rule.destinations().stream().anyMatch(other -> other.covers(destination));
    }
}
