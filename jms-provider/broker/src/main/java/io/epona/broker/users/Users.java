package io.epona.broker.users;

import io.epona.protocol.scram.ScramDecoys;
import io.epona.protocol.scram.ScramVerifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Whom a broker serves, and what they may do. Immutable, for any thread.
 *
 * <p>A broker without users serves everybody. One with users serves them and, if it is told so, those without a user.
 */
public final class Users {
    private final Map<String, User> byName;
    private final boolean isConfigured;
    private final boolean isAnonymousAllowed;
    /** Null for none. */
    private final Rights rights;

    private final ScramDecoys decoys;

    private Users(Map<String, User> byName, boolean isConfigured, boolean isAnonymousAllowed, Rights rights) {
        this.byName = byName;
        this.rights = rights;
        this.isConfigured = isConfigured;
        this.isAnonymousAllowed = isAnonymousAllowed;
        // Those that most users have, so that a decoy does not stand out.
        int iterations = byName.values().stream()
                .collect(Collectors.groupingBy(user -> user.verifier().iterations(), Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(ScramVerifier.DEFAULT_ITERATIONS);
        decoys = new ScramDecoys(iterations);
    }

    /** No users: everybody is served, and may do everything. */
    public static Users none() {
        return new Users(Map.of(), false, true, null);
    }

    /**
     * These users, and perhaps those without one.
     *
     * @param rights null for none: then everybody may use every destination, and the role {@link User#ADMIN} administers
     */
    public static Users of(Collection<User> users, boolean isAnonymousAllowed, Rights rights) {
        return new Users(
                users.stream().collect(Collectors.toUnmodifiableMap(User::name, Function.identity())),
                true,
                isAnonymousAllowed,
                rights);
    }

    /** Whether there are users to be told apart. */
    public boolean isConfigured() {
        return isConfigured;
    }

    /** Whether those without a user are served. */
    public boolean isAnonymousAllowed() {
        return isAnonymousAllowed;
    }

    /** The user of this name, null if there is none. */
    public User user(String name) {
        return byName.get(name);
    }

    Set<String> names() {
        return byName.keySet();
    }

    /** In the order in which they apply. */
    List<Rule> rules() {
        return rights == null ? List.of() : rights.rules();
    }

    /** What checks the password of a user, or of one who does not exist: then nothing fits. */
    public ScramVerifier verifier(String name) {
        User user = byName.get(name);
        return user == null ? decoys.of(name) : user.verifier();
    }

    /** Whether rules say who may use which destination; if not, everybody may use all, and create them by that. */
    public boolean hasRights() {
        return rights != null;
    }

    /**
     * Whether somebody may read all reports and metrics.
     *
     * @param user null for somebody without one
     */
    public boolean isMonitor(User user) {
        return user != null && user.has(User.MONITOR)
                || decide(user, Right.ADMINISTER, Scope.BROKER).isAllowed();
    }

    /**
     * Whether somebody may do something.
     *
     * @param user null for somebody without one
     */
    public Decision decide(User user, Right right, Scope scope) {
        if (!isConfigured) {
            return new Decision(true, 0, "users=none");
        } else if (user != null && user.has(User.ADMIN)) {
            return new Decision(true, 0, "role=" + User.ADMIN);
        } else if (scope.isTemporary() && right != Right.ADMINISTER) {
            return new Decision(true, 0, "destination is temporary");
        } else if (rights != null) {
            return rights.decide(user == null ? Set.of() : user.roles(), right, scope);
        }
        boolean needsRole = right == Right.CREATE || right == Right.ADMINISTER;
        return new Decision(!needsRole, 0, needsRole ? "role=" + User.ADMIN + " is needed" : "rules=none");
    }
}
