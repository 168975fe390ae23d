package io.epona.broker.session;

import io.epona.broker.access.Access;
import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Requester;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.report.Viewer;
import io.epona.broker.users.Audit;
import io.epona.broker.users.Decision;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.broker.users.User;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Checks the permissions of one connection's user, and audits denials. Event loop only. */
public final class Permissions implements Requester, Viewer {
    /** The maximum size of each cache. */
    private static final int MEMORY_LIMIT = 1_000;

    private final Access access;
    private final HeapBudget heap;
    private final Supplier<String> address;
    private User user;
    private final Set<String> sendQueues = new HashSet<>();
    private final Set<String> sendTopics = new HashSet<>();

    /** The denials already audited, so that each is logged once. */
    private final Set<String> refusals = new HashSet<>();

    /** @param user null for an anonymous client */
    Permissions(Access access, HeapBudget heap, User user, Supplier<String> address) {
        this.access = access;
        this.heap = heap;
        this.address = address;
        this.user = user;
    }

    /** Returns null for an anonymous client. */
    User user() {
        return user;
    }

    /**
     * Applies reloaded users and permissions, and clears the caches.
     *
     * @return whether the client may still send to every destination that it has used
     */
    boolean change(User newUser) {
        user = newUser;
        boolean mayStillSend = sendQueues.stream().allMatch(name -> has(Right.SEND, Scope.queue(name)))
                && sendTopics.stream().allMatch(name -> has(Right.SEND, Scope.topic(name)));
        sendQueues.clear();
        sendTopics.clear();
        refusals.clear();
        return mayStillSend;
    }

    /** Returns the scope of the permission that consuming from a queue requires. */
    static Scope scopeOf(MessageQueue queue) {
        String destination = queue.fullName().destination();
        return queue.fullName().isTopic() ? Scope.topic(destination) : Scope.queue(destination);
    }

    /** Writes an action of this client to the audit log; see {@link Audit#note}. */
    public void note(String event, Object... details) {
        Audit.note(event, user == null ? null : user.name(), address.get(), details);
    }

    /** Returns the user name for logs and errors. */
    String who() {
        return user == null ? "nobody" : user.name();
    }

    /** Whether the client has the permission. */
    public boolean has(Right right, Scope scope) {
        return access.users().decide(user, right, scope).isAllowed();
    }

    /** Whether the client may read all reports and metrics. */
    public boolean isMonitor() {
        return access.users().isMonitor(user);
    }

    @Override
    public boolean mayMonitor(Scope destination) {
        return isMonitor() || has(Right.ADMINISTER, destination);
    }

    @Override
    public boolean mayReadMessages(Scope destination) {
        // Every user has permissions on a temporary destination, but only its owner may read from it.
        return has(Right.ADMINISTER, destination)
                || isMonitor() && !destination.isTemporary() && has(readRight(destination), destination);
    }

    @Override
    public boolean mayTrace(Scope destination) {
        return has(Right.ADMINISTER, destination)
                || !access.users()
                        .decide(user, readRight(destination), destination)
                        .isDeniedByRule();
    }

    private static Right readRight(Scope destination) {
        return destination.kind() == Scope.Kind.TOPIC ? Right.RECEIVE : Right.BROWSE;
    }

    @Override
    public void require(Right right, Scope scope) throws RefusedException {
        Decision decision = access.users().decide(user, right, scope);
        if (!decision.isAllowed()) {
            noteRefusal(right, scope, decision);
            throw new RefusedException(
                    ErrorCode.NOT_AUTHORIZED,
                    "not allowed: user=" + who() + " right=" + right.label() + " destination=" + scope + " "
                            + decision.describe());
        }
    }

    private void noteRefusal(Right right, Scope scope, Decision decision) {
        if (refusals.size() >= MEMORY_LIMIT) {
            refusals.clear();
        }
        if (scope.name().length() > Protocol.MAX_NAME_LENGTH || refusals.add(right.label() + " " + scope)) {
            note("refused", "right", right.label(), "destination", scope, "reason", decision.describe());
        }
    }

    @Override
    public void checkSend(String name, boolean isQueue) throws RefusedException {
        if (!access.users().hasRights()) {
            return;
        }
        Set<String> known = isQueue ? sendQueues : sendTopics;
        if (!known.contains(name)) {
            require(Right.SEND, isQueue ? Scope.queue(name) : Scope.topic(name));
            if (known.size() >= MEMORY_LIMIT) {
                known.clear();
            }
            // A longer name is rejected next, and must not take up memory.
            if (name.length() <= Protocol.MAX_NAME_LENGTH) {
                known.add(name);
            }
        }
    }

    /** Rejects a request for something that outlives the client and exceeds the heap budget. */
    public void checkRoomFor(long bytes) throws RefusedException {
        heap.charge(HeapBudget.Use.STORAGE, bytes);
    }

    @Override
    public void checkCreation(String name, boolean isQueue) throws RefusedException {
        if (access.users().hasRights()) {
            require(Right.CREATE, isQueue ? Scope.queue(name) : Scope.topic(name));
        }
        checkRoomFor(HeapSizes.ofDestination(name));
        note("created", "destination", isQueue ? Scope.queue(name) : Scope.topic(name));
    }
}
