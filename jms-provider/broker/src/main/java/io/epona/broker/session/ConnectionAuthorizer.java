package io.epona.broker.session;

import io.epona.broker.destination.AddressResolver;
import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.ReportAuthorizer;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.quota.ClientQuotas;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.users.AuthorizationDecision;
import io.epona.broker.users.DeadLetterSources;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Quota;
import io.epona.broker.users.ReloadOrigin;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.ForeignPropertySyntax;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Checks the permissions and quotas of one connection's user, and audits denials. Event loop only. */
public final class ConnectionAuthorizer implements DestinationAuthorizer, ReportAuthorizer {
    /** The maximum size of each cache. */
    private static final int CACHE_LIMIT = 1_000;

    private final AccessControl access;
    private final HeapBudget heap;
    private final DiskReserve reserve;
    private final ShardAccess shards;
    private final AddressResolver addresses;
    private final ClientQuotas quotas;
    private final CurrentConnectionSocket socket;
    private final Supplier<String> description = this::describe;
    private User user;
    private final Set<String> sendQueues = new HashSet<>();
    private final Set<String> sendTopics = new HashSet<>();

    /** The denials already audited, so that each is logged once. */
    private final Set<String> auditedDenials = new HashSet<>();

    /** @param user null for an anonymous client */
    ConnectionAuthorizer(
            AccessControl access,
            HeapBudget heap,
            DiskReserve reserve,
            ShardAccess shards,
            AddressResolver addresses,
            User user,
            ClientQuotas quotas,
            CurrentConnectionSocket socket) {
        this.quotas = quotas;
        this.reserve = reserve;
        this.shards = shards;
        this.access = access;
        this.heap = heap;
        this.addresses = addresses;
        this.socket = socket;
        this.user = user;
    }

    /** The connection's restrictions on this shard. */
    public ShardAccess shards() {
        return shards;
    }

    public ClientQuotas quotas() {
        return quotas;
    }

    /** Returns null for an anonymous client. */
    User user() {
        return user;
    }

    /**
     * Applies reloaded users and permissions. The destinations that are still permitted stay known, since the client
     * goes on sending to them without confirmations, and a later reload must find them.
     *
     * @return whether the client may still send to every destination that it has used
     */
    boolean change(User newUser) {
        user = newUser;
        quotas.changeUser(access.users(), user);
        boolean hasLostQueue = sendQueues.removeIf(name -> !has(Permission.SEND, PermissionScope.queue(name)));
        boolean hasLostTopic = sendTopics.removeIf(name -> !has(Permission.SEND, PermissionScope.topic(name)));
        auditedDenials.clear();
        return !hasLostQueue && !hasLostTopic;
    }

    /** Returns the scope of the permission that consuming from a queue requires. */
    public static PermissionScope scopeOf(MessageQueue queue) {
        String destination = queue.fullName().destination();
        return queue.fullName().isTopic() ? PermissionScope.topic(destination) : PermissionScope.queue(destination);
    }

    /** Writes an action of this client to the audit log; see {@link SecurityAuditLog#log}. */
    public void audit(String event, Object... details) {
        SecurityAuditLog.log(event, user == null ? null : user.name(), socket.address(), details);
    }

    /** Names the client in the audit lines of a reload that it has requested. */
    public ReloadOrigin asReloadOrigin() {
        return new ReloadOrigin(user == null ? null : user.name(), socket.address());
    }

    /** Audits an action that has removed messages from a durable subscription. */
    public void auditSubscription(String event, QueueName name, long messageCount) {
        audit(
                event,
                "destination",
                name.uri(),
                "clientId",
                name.clientId(),
                "subscription",
                name.subscription(),
                "messages",
                messageCount);
    }

    /** Returns the user name for logs and errors. */
    String userName() {
        return user == null ? "nobody" : user.name();
    }

    /** Identifies the client in a warning. */
    String describe() {
        return "user=" + userName() + " from=" + socket.address();
    }

    @Override
    public boolean has(Permission permission, PermissionScope scope) {
        return access.decide(user, permission, scope).isAllowed();
    }

    /** Like {@link #has}, but treats a dead-letter queue as any other. */
    boolean hasIgnoringSources(Permission permission, PermissionScope scope) {
        return access.users()
                .decide(user, permission, scope, DeadLetterSources.NONE)
                .isAllowed();
    }

    /** Returns a durable subscription, provided that the client has a permission on its topic. */
    public DurableSubscription requireSubscription(
            Permission permission, DestinationRegistry destinations, SubscriptionKey key)
            throws RequestRejectedException {
        DurableSubscription subscription =
                destinations.requireSubscription(key, topic -> has(permission, PermissionScope.topic(topic.name())));
        require(permission, scopeOf(subscription.queue()));
        shards.checkRead(subscription.topic().name(), false);
        return subscription;
    }

    /** Whether the client may read all reports and metrics. */
    public boolean isMonitor() {
        return access.users().isMonitor(user);
    }

    @Override
    public boolean mayMonitor(PermissionScope destination) {
        return isMonitor() || has(Permission.ADMINISTER, destination);
    }

    @Override
    public boolean mayReadMessages(PermissionScope destination) {
        return access.users().mayReadMessages(user, destination, access.deadLetterSources());
    }

    @Override
    public boolean mayTrace(PermissionScope destination) {
        return has(Permission.ADMINISTER, destination)
                || !access.users().isDeniedReading(user, destination, access.deadLetterSources());
    }

    @Override
    public void require(Permission permission, PermissionScope scope) throws RequestRejectedException {
        AuthorizationDecision decision = access.decide(user, permission, scope);
        if (!decision.isAllowed()) {
            auditDenial(permission, scope, decision);
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED,
                    "not allowed: user=" + userName() + " right=" + permission.label() + " destination=" + scope + " "
                            + decision.describe());
        }
    }

    /** Rejects the request unless the client may copy the whole journal, which has the messages of all destinations. */
    public void requireBackup() throws RequestRejectedException {
        require(Permission.ADMINISTER, PermissionScope.BROKER);
        Optional<String> refusal = access.users().refusalToCopyJournal(user, "a backup");
        if (refusal.isPresent()) {
            String reason = refusal.get();
            auditDenial(Permission.BROWSE, PermissionScope.BROKER, new AuthorizationDecision(false, 0, reason));
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED, "not allowed, " + reason + ": user=" + userName());
        }
    }

    /**
     * Rejects the request unless the client administers every queue. Permission rules take a queue's name literally.
     */
    public void requireAllQueues(String pattern) throws RequestRejectedException {
        if (!access.users().mayAdministerAllQueues(user)) {
            String reason = "a route to a queue pattern requires administer on queue://#, with no exception";
            auditDenial(
                    Permission.ADMINISTER, PermissionScope.queue(pattern), new AuthorizationDecision(false, 0, reason));
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED, "not allowed, " + reason + ": user=" + userName());
        }
    }

    /** Audits a request for another user's XA branch. A transaction manager repeats it, so it is logged once. */
    void auditBranchDenial(BranchXid xid) {
        if (auditedDenials.size() >= CACHE_LIMIT) {
            auditedDenials.clear();
        }
        if (auditedDenials.add("branch " + xid)) {
            audit("refused", "xid", xid, "reason", "branch is another user's");
        }
    }

    /** Whether the client may lack the permission to send to a destination, or to create it by using it. */
    public boolean isRestricted() {
        return access.users().restricts(user);
    }

    /** Whether the broker has logins, and so can tell a true {@code JMSXUserID} from a false one. */
    boolean knowsSenders() {
        return access.users().isConfigured();
    }

    boolean verifiesSenders() {
        return access.users().verifiesSenders();
    }

    /** Audits the lack of a permission whose error the caller words itself. */
    void auditDenial(Permission permission, PermissionScope scope) {
        auditDenial(permission, scope, access.decide(user, permission, scope));
    }

    private void auditDenial(Permission permission, PermissionScope scope, AuthorizationDecision decision) {
        if (auditedDenials.size() >= CACHE_LIMIT) {
            auditedDenials.clear();
        }
        if (scope.name().length() > Protocol.MAX_NAME_LENGTH || auditedDenials.add(permission.label() + " " + scope)) {
            audit("refused", "right", permission.label(), "destination", scope, "reason", decision.describe());
        }
    }

    /** Whether {@link #checkSend} would pass. */
    public boolean maySend(PermissionScope destination) {
        return !isRestricted() || has(Permission.SEND, destination);
    }

    /** Whether the client administers the destination of a queue or subscription. A denial is not audited. */
    public boolean mayAdminister(QueueName queue) {
        String name = queue.destination();
        return has(Permission.ADMINISTER, queue.isTopic() ? PermissionScope.topic(name) : PermissionScope.queue(name));
    }

    @Override
    public void checkSend(String name, boolean isQueue) throws RequestRejectedException {
        requireSend(name, isQueue);
        checkAddress(name, isQueue);
    }

    /** See {@link AddressResolver#checkUse}. A name that is too long is rejected next. */
    void checkAddress(String name, boolean isQueue) throws RequestRejectedException {
        if (name.length() <= Protocol.MAX_NAME_LENGTH) {
            addresses.checkUse(name, isQueue, socket.isGateway(), description);
        }
    }

    /** See {@link AddressResolver#checkProperty}. A JMS client checks its messages itself. */
    void checkProperties(SentMessage message) throws RequestRejectedException {
        if (socket.isGateway() && message.isWellFormed()) {
            for (ForeignPropertySyntax syntax : message.foreignProperties()) {
                addresses.checkProperty(syntax, message.destinationName(), message.isForQueue(), description);
            }
        }
    }

    private void requireSend(String name, boolean isQueue) throws RequestRejectedException {
        if (!isRestricted()) {
            return;
        }
        Set<String> known = isQueue ? sendQueues : sendTopics;
        if (!known.contains(name)) {
            require(Permission.SEND, isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name));
            if (known.size() >= CACHE_LIMIT) {
                known.clear();
            }
            // Do not cache a name that is too long. The caller rejects it next.
            if (name.length() <= Protocol.MAX_NAME_LENGTH) {
                known.add(name);
            }
        }
    }

    /**
     * Rejects a request for something that outlives the client, and exceeds the heap budget or a full disk's reserve.
     */
    public void checkRoomFor(long bytes) throws RequestRejectedException {
        if (!reserve.admit(DiskUse.DEFINITIONS, 1, 0)) {
            throw reserve.rejection();
        }
        heap.charge(HeapBudget.Use.STORAGE, bytes);
    }

    @Override
    public void checkCreation(String name, boolean isQueue) throws RequestRejectedException {
        admitCreation(name, isQueue, false);
    }

    @Override
    public String creator() {
        return quotas.creator();
    }

    /** Authorizes a resumed consumer, whose destination may be created again over the quota. */
    DestinationAuthorizer forResume() {
        return new DestinationAuthorizer() {
            @Override
            public void checkSend(String name, boolean isQueue) throws RequestRejectedException {
                ConnectionAuthorizer.this.checkSend(name, isQueue);
            }

            @Override
            public void checkCreation(String name, boolean isQueue) throws RequestRejectedException {
                admitCreation(name, isQueue, true);
            }

            @Override
            public String creator() {
                return quotas.creator();
            }
        };
    }

    private void admitCreation(String name, boolean isQueue, boolean isResumed) throws RequestRejectedException {
        requireCreate(name, isQueue);
        quotas.check(Quota.DESTINATIONS, 1, isResumed);
        checkRoomFor(ObjectSizeEstimates.ofDestination(name));
        audit("created", "destination", isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name));
        if (access.users().hasRights() || quotas.isCounted()) {
            shards.shareCreation(name, isQueue, creator());
        }
    }

    @Override
    public boolean mayCreate(PermissionScope destination) {
        return !isRestricted() || has(Permission.CREATE, destination);
    }

    /** Rejects the request unless the client has the permission to create the destination. */
    void requireCreate(String name, boolean isQueue) throws RequestRejectedException {
        if (isRestricted()) {
            require(Permission.CREATE, isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name));
        }
    }

    /**
     * Creates this shard's part of a destination for a consumer or browser. Its home shard checks whether it may be
     * created.
     */
    void createIfHomeElsewhere(DestinationRegistry destinations, String name, boolean isQueue)
            throws RequestRejectedException {
        if (shards.isHomeElsewhere(name, isQueue)
                && (isQueue ? destinations.findQueue(name) : destinations.findTopic(name)) == null) {
            checkRoomFor(ObjectSizeEstimates.ofDestination(name));
            if (isQueue) {
                destinations.createQueue(name, DestinationOrigin.FIRST_USE, DestinationCreators.NONE);
            } else {
                destinations.createTopic(name, DestinationOrigin.FIRST_USE, DestinationCreators.NONE);
            }
        }
    }
}
