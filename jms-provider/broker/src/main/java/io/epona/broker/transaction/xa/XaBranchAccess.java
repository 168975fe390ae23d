package io.epona.broker.transaction.xa;

import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Whose a branch is: the users of its sessions, and the permissions that its work has taken. The permissions are
 * derived from the work, and are journaled only with a heuristic outcome, which outlives it.
 *
 * @param users empty if they are unknown; the empty name stands for anonymous clients
 * @param needs has none for temporary destinations
 * @param isOneEnough whether several users may have shared the work, so that none of them need have all permissions
 */
public record XaBranchAccess(Set<String> users, Set<Need> needs, boolean isOneEnough) {
    /** The text of this many names fits a record. */
    static final int MAX_USERS = 64;

    private static final String USER = "user";
    private static final String ONE_IS_ENOUGH = "any";

    /**
     * A permission on a destination.
     *
     * @param alternatives destinations on which the permission is as good; they are not journaled
     */
    public record Need(Permission permission, PermissionScope scope, List<PermissionScope> alternatives) {
        Need(Permission permission, PermissionScope scope) {
            this(permission, scope, List.of());
        }

        private boolean isMetBy(Predicate<Need> isPermitted) {
            return isPermitted.test(this)
                    || alternatives.stream().anyMatch(other -> isPermitted.test(new Need(permission, other)));
        }
    }

    /** Whether a client with these permissions may use the branch's destinations. True if it has none. */
    public boolean isMetBy(Predicate<Need> isPermitted) {
        return isOneEnough && !needs.isEmpty()
                ? needs.stream().anyMatch(need -> need.isMetBy(isPermitted))
                : needs.stream().allMatch(need -> need.isMetBy(isPermitted));
    }

    /** The form in the journal. If the needs do not fit, the branch is left to its users and to administrators. */
    String toText() {
        StringBuilder text = new StringBuilder(textOf(users));
        needs.forEach(need -> text.append(need.permission().label() + " " + need.scope() + "\n"));
        String whole = text.append(isOneEnough ? ONE_IS_ENOUGH + "\n" : "").toString();
        return whole.getBytes(StandardCharsets.UTF_8).length <= Protocol.MAX_TEXT_LENGTH
                ? whole
                : new XaBranchAccess(users, Set.of(new Need(Permission.ADMINISTER, PermissionScope.BROKER)), false)
                        .toText();
    }

    /** Leaves anonymous clients out, so that their records do not grow. */
    static String textOf(Set<String> users) {
        StringBuilder text = new StringBuilder();
        for (String user : users) {
            if (!user.isEmpty() && user.indexOf('\n') < 0) {
                text.append(USER).append(' ').append(user).append('\n');
            }
        }
        return text.toString();
    }

    /** Reads the form in the journal, which may be empty. */
    public static XaBranchAccess parse(String text) {
        Set<String> users = new LinkedHashSet<>();
        Set<Need> needs = new LinkedHashSet<>();
        boolean isOneEnough = false;
        for (String line : text.split("\n")) {
            String[] words = line.split(" ", 2);
            if (words.length == 1) {
                isOneEnough |= line.equals(ONE_IS_ENOUGH);
            } else if (words[0].equals(USER)) {
                users.add(words[1]);
            } else {
                needs.add(new Need(Permission.named(words[0]), PermissionScope.parse(words[1])));
            }
        }
        return new XaBranchAccess(users, needs, isOneEnough);
    }
}
