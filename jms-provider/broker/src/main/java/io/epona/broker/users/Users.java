package io.epona.broker.users;

import io.epona.protocol.LoginMechanism;
import io.epona.protocol.scram.ScramUnknownUserDecoys;
import io.epona.protocol.scram.ScramVerifier;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A broker's users and their permissions. Immutable and thread-safe.
 *
 * <p>A broker without users accepts every client. A broker with users accepts those users and, if so configured,
 * anonymous clients.
 */
public final class Users {
    private final Map<String, User> byName;
    private final List<User> sorted;
    private final boolean isConfigured;
    private final boolean isAnonymousAllowed;
    /** Null if there is no permissions file. */
    private final PermissionRules permissionRules;

    /** Null if there is no quota file. */
    private final QuotaRules quotaRules;

    private final ScramUnknownUserDecoys decoys;

    /** Null if there is no directory. */
    private final DirectoryAuthenticator directory;

    private final boolean verifiesSenders;

    private Users(
            Map<String, User> byName,
            boolean isConfigured,
            boolean isAnonymousAllowed,
            PermissionRules permissionRules,
            QuotaRules quotaRules,
            DirectoryAuthenticator directory,
            boolean verifiesSenders) {
        this.quotaRules = quotaRules;
        this.directory = directory;
        this.verifiesSenders = verifiesSenders;
        this.byName = byName;
        this.sorted = byName.values().stream()
                .sorted(Comparator.comparing(User::name))
                .toList();
        this.permissionRules = permissionRules;
        this.isConfigured = isConfigured;
        this.isAnonymousAllowed = isAnonymousAllowed;
        // Use the most common iteration count, so that a decoy does not stand out.
        int iterations = byName.values().stream()
                .collect(Collectors.groupingBy(user -> user.verifier().iterations(), Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(ScramVerifier.DEFAULT_ITERATIONS);
        decoys = new ScramUnknownUserDecoys(iterations);
    }

    /** Returns the configuration without users, in which every client is accepted and has all permissions. */
    public static Users none() {
        return new Users(Map.of(), false, true, null, null, null, false);
    }

    /**
     * Returns a configuration with these users.
     *
     * @param permissionRules null for no rules: then every client but a mere monitor may use every destination, and
     *     the role {@link User#ADMIN} administers
     */
    public static Users of(Collection<User> users, boolean isAnonymousAllowed, PermissionRules permissionRules) {
        return new Users(
                users.stream().collect(Collectors.toUnmodifiableMap(User::name, Function.identity())),
                true,
                isAnonymousAllowed,
                permissionRules,
                null,
                null,
                false);
    }

    /** Returns a copy that also accepts the users of directories; null for none. */
    public Users with(DirectoryAuthenticator newDirectory) {
        return new Users(
                byName, isConfigured, isAnonymousAllowed, permissionRules, quotaRules, newDirectory, verifiesSenders);
    }

    /** Returns a copy whose users' names are or are not stamped on their messages. */
    public Users withVerifiedSenders(boolean isEnabled) {
        return new Users(byName, isConfigured, isAnonymousAllowed, permissionRules, quotaRules, directory, isEnabled);
    }

    /** Whether {@code JMSXUserID} is the authenticated user. */
    public boolean verifiesSenders() {
        return verifiesSenders;
    }

    /** The permissions on destinations that have an effect on this broker. */
    public List<Permission> permissions() {
        return Stream.of(Permission.values())
                .filter(permission -> isConfigured || permission != Permission.IMPERSONATE)
                .toList();
    }

    /** Returns a copy with these quotas; null for none. */
    public Users withQuotas(QuotaRules newQuotas) {
        return new Users(
                byName, isConfigured, isAnonymousAllowed, permissionRules, newQuotas, directory, verifiesSenders);
    }

    /** Whether there is a quota file, even one without rules. */
    public boolean hasQuotas() {
        return quotaRules != null;
    }

    /** Returns the rules of the quota file as text, in evaluation order. */
    public List<String> quotaTexts() {
        return quotaRules == null ? List.of() : quotaRules.texts();
    }

    /**
     * Whether no quota applies: to administrators of the broker, whom the shards' supervisors log in as, and to the
     * broker's own monitor.
     *
     * @param user null for an anonymous client
     */
    public boolean isExemptFromQuotas(User user) {
        return quotaRules == null
                || user == BuiltInMonitor.USER
                || decide(user, Permission.ADMINISTER, PermissionScope.BROKER).isAllowed();
    }

    /**
     * Returns the quotas that limit a user.
     *
     * @param user null for an anonymous client
     */
    public Map<Quota, QuotaLimit> quotasOf(User user) {
        if (isExemptFromQuotas(user)) {
            return Map.of();
        }
        return user == null ? quotaRules.limitsOf(null, Set.of()) : quotaRules.limitsOf(user.name(), user.roles());
    }

    /** Whether a directory is configured for this mechanism. */
    public boolean supports(LoginMechanism mechanism) {
        return directory != null && directory.supports(mechanism);
    }

    /**
     * Returns the token in a password, if the broker accepts tokens. The name that comes with it must then be ignored.
     */
    public Optional<String> tokenIn(String password) {
        return directory == null ? Optional.empty() : directory.tokenIn(password);
    }

    /** Returns null unless a directory is configured. */
    public DirectoryAuthenticator directory() {
        return directory;
    }

    /** Whether users are configured. */
    public boolean isConfigured() {
        return isConfigured;
    }

    /** Whether anonymous clients are accepted. */
    public boolean isAnonymousAllowed() {
        return isAnonymousAllowed;
    }

    /** Returns the user of this name; null if there is none. */
    public User user(String name) {
        return byName.get(name);
    }

    /** Returns all users, sorted by name. */
    public List<User> all() {
        return sorted;
    }

    /** Returns the first user that a client certificate names; null if there is none. */
    public User ofCertificate(List<String> names) {
        return names.stream()
                .map(byName::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    Set<String> names() {
        return byName.keySet();
    }

    /** Whether there is a permissions file with at least one rule. */
    public boolean hasRules() {
        return !rules().isEmpty();
    }

    /** Returns the rules in evaluation order. */
    List<PermissionRule> rules() {
        return permissionRules == null ? List.of() : permissionRules.rules();
    }

    /** Returns a user's password verifier. For an unknown user, returns a decoy that no password matches. */
    public ScramVerifier verifier(String name) {
        User user = byName.get(name);
        return user == null ? decoys.of(name) : user.verifier();
    }

    /**
     * Whether permission rules are configured. Without them every client may use every destination, and create it by
     * first use.
     */
    public boolean hasRights() {
        return permissionRules != null;
    }

    /**
     * Whether the user's sends and first uses of destinations need a permission check.
     *
     * @param user null for an anonymous client
     */
    public boolean restricts(User user) {
        return permissionRules != null || isConfigured && isOnlyMonitor(user);
    }

    private static boolean isOnlyMonitor(User user) {
        return user != null && user.roles().size() == 1 && user.has(User.MONITOR);
    }

    /**
     * Whether the user may read all reports and metrics.
     *
     * @param user null for an anonymous client
     */
    public boolean isMonitor(User user) {
        return user != null && user.has(User.MONITOR) || administersBroker(user);
    }

    /**
     * Whether the user may browse every queue and receive from every topic, whatever its name.
     *
     * @param user null for an anonymous client
     */
    public boolean mayReadAllMessages(User user) {
        Set<String> roles = user == null ? Set.of() : user.roles();
        return !restricts(user)
                || roles.contains(User.ADMIN)
                || permissionRules != null
                        && permissionRules.allowsAll(roles, Permission.BROWSE, PermissionScope.Kind.QUEUE)
                        && permissionRules.allowsAll(roles, Permission.RECEIVE, PermissionScope.Kind.TOPIC);
    }

    /**
     * Decides whether the user may copy the whole journal, which has the messages of all destinations.
     *
     * @param user null for an anonymous client
     * @param copier names the requester in the reason, such as "a backup"
     * @return the reason for a refusal, or empty
     */
    public Optional<String> refusalToCopyJournal(User user, String copier) {
        if (!administersBroker(user)) {
            return Optional.of(copier + " requires administer on the broker");
        }
        return mayReadAllMessages(user)
                ? Optional.empty()
                : Optional.of(copier + " requires browse on queue://# and receive on topic://#, with no exception");
    }

    /** @param user null for an anonymous client */
    public boolean administersBroker(User user) {
        return decide(user, Permission.ADMINISTER, PermissionScope.BROKER).isAllowed();
    }

    /**
     * Returns a user of the users file as it is now; empty if it was removed, or its password has changed, since the
     * login.
     */
    public Optional<User> current(User loggedIn) {
        return Optional.ofNullable(user(loggedIn.name())).filter(now -> now.hasPasswordOf(loggedIn));
    }

    /**
     * Whether no permission rule keeps the user from administering any queue.
     *
     * @param user null for an anonymous client
     */
    public boolean mayAdministerAllQueues(User user) {
        Set<String> roles = user == null ? Set.of() : user.roles();
        return permissionRules == null
                || roles.contains(User.ADMIN)
                || permissionRules.allowsAll(roles, Permission.ADMINISTER, PermissionScope.Kind.QUEUE);
    }

    /**
     * Whether the user may see the content of a destination's messages in reports, such as search results.
     *
     * @param user null for an anonymous client
     */
    public boolean mayReadMessages(User user, PermissionScope destination) {
        return mayReadMessages(user, destination, DeadLetterSources.DEFAULT);
    }

    /** Like {@link #mayReadMessages(User, PermissionScope)}, for a broker with these dead-letter queues. */
    public boolean mayReadMessages(User user, PermissionScope destination, DeadLetterSources sources) {
        // Every user has permissions on a temporary destination, but only its owner may read from it.
        return decide(user, Permission.ADMINISTER, destination, sources).isAllowed()
                || isMonitor(user)
                        && !destination.isTemporary()
                        && decide(user, destination.readPermission(), destination, sources)
                                .isAllowed();
    }

    /**
     * Whether a rule keeps the user from reading a destination, or a source of its dead letters. The mere lack of a
     * rule does not count.
     *
     * @param user null for an anonymous client
     */
    public boolean isDeniedReading(User user, PermissionScope destination, DeadLetterSources sources) {
        AuthorizationDecision decision = decide(user, destination.readPermission(), destination, sources);
        return decision.isDeniedByRule()
                || !decision.isAllowed()
                        && destination.kind() == PermissionScope.Kind.QUEUE
                        && sources.of(destination.name()).stream()
                                .anyMatch(source -> decide(user, source.readPermission(), source, sources)
                                        .isDeniedByRule());
    }

    /**
     * Whether the user may have a permission on some queue or topic. It tells what to offer, and authorizes nothing.
     *
     * @param user null for an anonymous client
     */
    public boolean hasOnAnyDestination(User user, Permission permission) {
        Set<String> roles = user == null ? Set.of() : user.roles();
        // Without rules, and for an admin, the decision does not depend on the scope.
        return permissionRules == null || roles.contains(User.ADMIN)
                ? decide(user, permission, PermissionScope.BROKER).isAllowed()
                : permissionRules.allowsAny(roles, permission);
    }

    /**
     * Decides whether the user has a permission, on a broker with the default dead-letter queues.
     *
     * @param user null for an anonymous client
     */
    public AuthorizationDecision decide(User user, Permission permission, PermissionScope scope) {
        return decide(user, permission, scope, DeadLetterSources.DEFAULT);
    }

    /**
     * Decides whether the user has a permission. Reading a dead-letter queue may depend on its sources.
     *
     * @param user null for an anonymous client
     */
    public AuthorizationDecision decide(
            User user, Permission permission, PermissionScope scope, DeadLetterSources sources) {
        boolean readsQueue = scope.kind() == PermissionScope.Kind.QUEUE && permission.revealsMessages();
        if (!isConfigured) {
            return new AuthorizationDecision(true, 0, "users=none");
        } else if (user != null && user.has(User.ADMIN)) {
            return new AuthorizationDecision(true, 0, "role=" + User.ADMIN);
        } else if (scope.isTemporary() && permission != Permission.ADMINISTER && permission != Permission.IMPERSONATE) {
            return new AuthorizationDecision(true, 0, "destination is temporary");
        } else if (permissionRules != null) {
            Set<String> roles = user == null ? Set.of() : user.roles();
            return readsQueue
                    ? new DeadLetterPermissionCheck(permissionRules, sources, roles, permission).decide(scope)
                    : permissionRules.decide(roles, permission, scope);
        }
        boolean needsRole = permission == Permission.CREATE
                || permission == Permission.ADMINISTER
                || permission == Permission.IMPERSONATE
                || readsQueue && sources.isOnlyForTemporaries(scope.name());
        if (!needsRole && isOnlyMonitor(user)) {
            return new AuthorizationDecision(false, 0, "role=" + User.MONITOR + " may not use destinations");
        }
        return new AuthorizationDecision(!needsRole, 0, needsRole ? "role=" + User.ADMIN + " is needed" : "rules=none");
    }

    /**
     * Whether every client that may send to a destination or receive from it could also create it again by using it.
     */
    public boolean mayAllUsersCreate(PermissionScope destination) {
        return permissionRules == null || permissionRules.allowsUsersToCreate(destination);
    }

    /** Whether everybody who may send to a destination may also create it. */
    public boolean mayAllSendersCreate(PermissionScope destination) {
        return permissionRules == null || permissionRules.allowsToCreate(destination, Set.of(Permission.SEND));
    }

    /**
     * Describes the first deny rule whose name begins or ends with an invisible character; empty if there is
     * none.
     */
    public String suspectDenial() {
        return permissionRules == null ? "" : permissionRules.suspectDenial();
    }

    /**
     * The parts of {@link #accessHash}, as {@code setting=hash} with commas between them. They show which setting
     * differs between shards.
     */
    public String accessHashesBySetting() {
        return "users=" + Objects.hash(isConfigured, namesAndRoles()) + ",rights="
                + Objects.hash(hasRights(), ruleTexts()) + ",quotas="
                + quotaTexts().hashCode() + ",anonymous=" + isAnonymousAllowed + ",verifySender=" + verifiesSenders;
    }

    /**
     * The hashes by which sites are compared. They cover the salted passwords too, because a client must be able to log
     * in at either.
     */
    public Map<String, Integer> siteHashes() {
        List<String> verifiers =
                sorted.stream().map(user -> user.verifier().text()).toList();
        return Map.of(
                "users", Objects.hash(isConfigured, namesAndRoles(), verifiers),
                "rights", Objects.hash(hasRights(), ruleTexts()),
                "quotas", quotaTexts().hashCode(),
                "anonymous", Boolean.hashCode(isAnonymousAllowed),
                "verifySender", Boolean.hashCode(verifiesSenders));
    }

    private List<String> namesAndRoles() {
        return sorted.stream().map(user -> user.name() + " " + user.roles()).toList();
    }

    private List<String> ruleTexts() {
        return rules().stream().map(rule -> rule.text().replaceAll("\\s+", " ")).toList();
    }

    /**
     * A hash of the names, roles, rules and quotas, by which shards are compared. It leaves out passwords, whose salts
     * may differ.
     */
    public int accessHash() {
        int hash = Objects.hash(isConfigured, isAnonymousAllowed, hasRights(), namesAndRoles(), ruleTexts());
        // Without verified senders and quotas, the hash is that of older builds.
        return (verifiesSenders ? ~hash : hash)
                + (quotaTexts().isEmpty() ? 0 : quotaTexts().hashCode());
    }
}
