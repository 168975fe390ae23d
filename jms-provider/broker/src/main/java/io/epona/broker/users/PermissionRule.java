package io.epona.broker.users;

import io.epona.broker.settings.NamePattern;
import io.epona.protocol.Wildcards;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * One line of the permissions file: allows or denies permissions on destinations to users with one of the roles.
 *
 * @param text the line as written in the file
 * @param roles {@link #EVERYBODY} matches all clients, including anonymous ones
 */
record PermissionRule(
        int line,
        String text,
        boolean isAllowing,
        Set<String> roles,
        Set<Permission> rights,
        List<DestinationPattern> destinations) {
    static final String EVERYBODY = "*";

    /** The destinations of one kind whose names match a pattern. */
    record DestinationPattern(PermissionScope.Kind kind, NamePattern pattern) {
        PermissionScope scope() {
            return new PermissionScope(kind, pattern.text());
        }

        boolean covers(DestinationPattern other) {
            return kind == other.kind && pattern.covers(other.pattern.text());
        }

        boolean overlaps(DestinationPattern other) {
            return kind == other.kind && pattern.overlaps(other.pattern.text());
        }

        boolean hasLiteralWord() {
            return !Arrays.stream(Wildcards.words(pattern.text())).allMatch(Wildcards::isPattern);
        }

        private boolean holdsAll(PermissionScope scope, boolean isPattern) {
            return kind == scope.kind() && (isPattern ? pattern.covers(scope.name()) : pattern.matches(scope.name()));
        }
    }

    boolean appliesTo(Set<String> userRoles, Permission permission) {
        return rights.contains(permission) && (roles.contains(EVERYBODY) || !Collections.disjoint(roles, userRoles));
    }

    /**
     * Whether the rule applies to a destination. For a topic wildcard, an allow rule must cover every topic that the
     * wildcard can match, while a deny rule need match only one.
     */
    boolean decides(PermissionScope scope) {
        return decides(scope, scope.kind() == PermissionScope.Kind.TOPIC && NamePattern.isPattern(scope.name()));
    }

    /** @param isPattern whether the scope's name stands for all names that match it */
    boolean decides(PermissionScope scope, boolean isPattern) {
        for (DestinationPattern destinationPattern : destinations) {
            boolean touches = isPattern
                    && !isAllowing
                    && destinationPattern.kind() == scope.kind()
                    && destinationPattern.pattern().overlaps(scope.name());
            if (touches || destinationPattern.holdsAll(scope, isPattern)) {
                return true;
            }
        }
        return false;
    }

    AuthorizationDecision decision() {
        return new AuthorizationDecision(isAllowing, line, text);
    }
}
