package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.BranchListingRow;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.transaction.xa.CrossShardResolver;
import io.epona.broker.transaction.xa.XaAssociation;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.transaction.xa.XaBranchResult;
import io.epona.broker.transaction.xa.XaCompleteRequest;
import io.epona.broker.transaction.xa.XaVerbDispatcher;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.XidFormat;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchState;
import io.epona.protocol.wire.BranchVerb;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAResource;

/** Executes the XA requests of clients (start, end, complete, list) and responds to them. Event loop only. */
public final class XaRequestExecutor {
    private static final AsyncLogger LOGGER = AsyncLogger.of(XaRequestExecutor.class);

    /** The request id of a client that expects no response. */
    private static final long NO_REQUEST = 0;

    /** How long a branch waits for full or paused destinations, or for held keys, before its request fails. */
    private static final long DESTINATION_TIMEOUT_MS = 20_000;

    /** How long a request waits for parts that it has overtaken, before the client is told to retry. */
    private static final long PARTS_TIMEOUT_MS = 250;

    private static final long RETRY_MS = 20;

    private final XaBranchAssociations branches;
    private final XaVerbDispatcher dispatcher;
    private final XaBranchAuthorizer access;
    private final CrossShardResolver resolver;
    private final BrokerEventLoop loop;
    private final FlowControl flow;
    private final ResponseSender responses;
    private final BrokerFrameEncoder frames;
    /** The requests that wait for parts, at most one for each branch. */
    private final Map<BranchXid, WaitingRequest> waiting = new HashMap<>();

    private record WaitingRequest(Runnable retry, BrokerEventLoop.Timer timer) {}

    public XaRequestExecutor(
            XaBranchAssociations branches,
            XaVerbDispatcher dispatcher,
            CrossShardResolver resolver,
            FlowControl flow,
            ResponseSender responses) {
        this.resolver = resolver;
        this.branches = branches;
        this.dispatcher = dispatcher;
        this.access = new XaBranchAuthorizer(branches.store(), dispatcher);
        this.flow = flow;
        this.loop = flow.loop();
        this.responses = responses;
        this.frames = responses.frames();
    }

    public void start(
            BrokerConnection connection,
            BrokerSession session,
            long request,
            XaBranchAssociations.XaStartRequest start) {
        XaBranchResult result =
                branches.start(session, start, known -> access.checkJoin(connection, known, start.firstPart() != null));
        XaAssociation association = session.association();
        if (association != null && !association.isRepetition()) {
            association.branch().addUser(connection.userName());
        }
        respond(connection, session, request, result);
    }

    public void end(
            BrokerConnection connection, BrokerSession session, long request, XaBranchAssociations.XaEndRequest end) {
        XaBranchResult result = branches.end(session, end);
        if (end.kind() == BranchEnd.FAIL || result.code() != XAResource.XA_OK) {
            responses.whenFlagged(connection, _ -> respond(connection, session, request, result));
        } else {
            respond(connection, session, request, result);
        }
        wake(end.xid());
    }

    /** Responds immediately: neither start nor end promises durability. */
    private void respond(BrokerConnection connection, BrokerSession session, long request, XaBranchResult result) {
        if (request != NO_REQUEST) {
            long backupGeneration = branches.backupGuard().generation();
            connection.write(
                    socket -> frames.branchResponse(socket, request, session.number(), result, backupGeneration));
        }
    }

    /** Notes that the application has finished a branch, whose first phase waits for another shard. */
    public void onPreparing(BrokerConnection connection, BranchXid xid) {
        XaBranch branch = branches.store().find(xid);
        if (branch != null) {
            branch.onPreparing(() -> connection.clientSocket() != null);
        }
    }

    /**
     * Takes a client's report of how much of its acknowledgement timeout a branch has used. The session may have closed
     * since.
     */
    public void onAge(BrokerConnection connection, int sessionNumber, BranchXid xid, long ageMs) {
        BrokerSession session = connection.findSession(sessionNumber);
        XaBranch branch = branches.store().find(xid);
        if (session != null && branch != null && branch.involves(session.producerId())) {
            branch.onAgeReported(Math.max(0, ageMs));
        }
    }

    /** Prepares, commits, rolls back or forgets a branch, and responds once the outcome is durable. */
    public void complete(
            BrokerConnection connection, BrokerSession session, long request, XaCompleteRequest requested) {
        complete(connection, session, request, requested, loop.nanoTime());
    }

    /**
     * Waits for a limited time if parts of the branch are missing, or it has sent to a full or paused destination or a
     * held key.
     */
    private void complete(
            BrokerConnection connection,
            BrokerSession session,
            long request,
            XaCompleteRequest requested,
            long sinceNs) {
        XaBranchResult refusal = isHeuristic(requested.verb()) ? null : access.checkCompletion(connection, requested);
        if (refusal != null) {
            long backupGeneration = branches.backupGuard().generation();
            session.afterDurable(
                    socket -> frames.branchResponse(socket, request, session.number(), refusal, backupGeneration));
            return;
        }
        int generation = connection.generation();
        Runnable retry = () -> {
            // After a resume the client resends the request.
            if (connection.generation() == generation && connection.clientSocket() != null) {
                complete(connection, session, request, requested, sinceNs);
            }
        };
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sinceNs);
        BranchXid xid = requested.xid();
        if (waitedMs < PARTS_TIMEOUT_MS && dispatcher.shouldWaitForParts(requested) && !waiting.containsKey(xid)) {
            waiting.put(xid, new WaitingRequest(retry, loop.schedule(PARTS_TIMEOUT_MS - waitedMs, () -> wake(xid))));
        } else if (waitedMs < DESTINATION_TIMEOUT_MS && dispatcher.shouldWaitForDestination(requested)) {
            loop.schedule(RETRY_MS, retry);
        } else if (waitedMs >= DESTINATION_TIMEOUT_MS
                || !awaitGate(requested, DESTINATION_TIMEOUT_MS - waitedMs, retry)) {
            completeNow(connection, session, request, requested);
        } else {
            onPreparing(connection, xid);
        }
    }

    /** Returns false if no gate is closed. Otherwise the request is retried when it opens, or after the timeout. */
    private boolean awaitGate(XaCompleteRequest requested, long timeoutMs, Runnable retry) {
        DestinationSendGate gate = dispatcher.gateFor(requested);
        if (gate != null) {
            flow.await(gate, timeoutMs, retry);
        }
        return gate != null;
    }

    private void wake(BranchXid xid) {
        WaitingRequest request = waiting.remove(xid);
        if (request != null) {
            request.timer().cancel();
            request.retry().run();
        }
    }

    private void completeNow(
            BrokerConnection connection, BrokerSession session, long request, XaCompleteRequest requested) {
        BranchVerb verb = requested.verb();
        BranchXid xid = requested.xid();
        if (isCommitByOutsider(session, verb, xid)) {
            connection.write(ClientSocket::onExposed);
        }
        XaBranchResult result = verb == BranchVerb.ROLLBACK && XaBranchAssociations.isAssociated(session, xid)
                ? XaBranchResult.protocol("a session is still associated with the branch: xid=" + xid)
                : authorizeAndComplete(connection, requested);
        if (requested.isCrossShard()) {
            if (verb == BranchVerb.PREPARE) {
                int generation = connection.generation();
                BooleanSupplier isClientConnected = () -> connection.isServing(session, generation);
                resolver.onPrepare(xid, isClientConnected);
                dispatcher.holdKeys(xid, isClientConnected);
            }
            resolver.watch();
        }
        if (isHeuristic(verb)) {
            connection.authorizer().audit("decided", "xid", xid, "as", verb, "xaCode", result.code());
        }
        long backupGeneration = branches.backupGuard().generation();
        boolean isVote = verb == BranchVerb.PREPARE && !requested.isCrossShard();
        session.afterDurable(socket -> {
            if (isVote) {
                // The transaction manager may commit another branch through a process without the cut's token.
                socket.holdUntilCutEnds();
            }
            frames.branchResponse(socket, request, session.number(), result, backupGeneration);
        });
    }

    /** Only a process that took part in a branch has met all shards that prepared it, and so passes their tokens on. */
    private boolean isCommitByOutsider(BrokerSession session, BranchVerb verb, BranchXid xid) {
        boolean isCommit = verb == BranchVerb.COMMIT || verb == BranchVerb.OPERATOR_COMMIT;
        XaBranch branch = isCommit ? branches.store().find(xid) : null;
        return branch != null && !branch.involves(session.producerId());
    }

    private XaBranchResult authorizeAndComplete(BrokerConnection connection, XaCompleteRequest requested) {
        BranchVerb verb = requested.verb();
        BranchXid xid = requested.xid();
        try {
            if (isHeuristic(verb)) {
                connection.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
            } else if (XidFormat.isChecked(xid)) {
                requireGroupMember(connection.authorizer(), verb, xid);
            }
            return dispatcher.complete(requested);
        } catch (RequestRejectedException e) {
            return XaBranchResult.protocol(e.code().label() + " " + e.getMessage());
        }
    }

    /**
     * Preparing a checked transaction makes the broker create the group's queue and write to it, and completing one
     * answers the check in that queue. Both therefore require a permission on that queue.
     */
    private void requireGroupMember(ConnectionAuthorizer authorizer, BranchVerb verb, BranchXid xid)
            throws RequestRejectedException {
        XaBranch branch = branches.store().find(xid);
        if (verb == BranchVerb.PREPARE || branch != null && branch.isPrepared()) {
            PermissionScope queue = XaBranchAuthorizer.checkQueueOf(xid);
            if (!authorizer.has(Permission.SEND, queue)) {
                authorizer.require(Permission.RECEIVE, queue);
            }
        }
    }

    /** Handles a message that a client has relayed from another shard, and responds through the same client. */
    public void resolve(BrokerConnection connection, BranchResolution message) {
        BranchResolution response = resolver.onMessage(message);
        if (response != null) {
            responses.whenDurable(connection, socket -> frames.resolveBranch(socket, response));
        }
    }

    private static boolean isHeuristic(BranchVerb verb) {
        return verb == BranchVerb.OPERATOR_COMMIT || verb == BranchVerb.OPERATOR_ROLLBACK;
    }

    public void list(BrokerConnection connection, BrokerSession session, long request, boolean isAll) {
        responses.readOnly(connection, request, () -> {
            connection.authorizer().shards().checkJoined();
            if (isAll) {
                connection.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            List<BranchListingRow> listed = listed(connection, isAll);
            session.afterDurable(socket -> responses.readOnly(
                    connection, request, () -> frames.branchesListed(socket, request, session.number(), listed)));
        });
    }

    /** @param isAll whether to include branches that are not prepared */
    private List<BranchListingRow> listed(BrokerConnection connection, boolean isAll) {
        List<BranchListingRow> listed = new ArrayList<>();
        for (XaBranch branch : branches.store().all()) {
            // A transaction manager would roll back a cross-shard transaction, which is not in its log.
            if (isAll || branch.isPrepared() && !branch.isCrossShard()) {
                listed.add(new BranchListingRow(branch.xid(), stateOf(branch), branch, 0));
            }
        }
        branches.store().outcomes().heuristic().forEach((xid, entry) -> {
            BranchState state = entry.outcome() == BranchOutcome.HEURISTICALLY_COMMITTED
                    ? BranchState.HEURISTICALLY_COMMITTED
                    : BranchState.HEURISTICALLY_ROLLED_BACK;
            listed.add(new BranchListingRow(xid, state, null, entry.completedMs()));
        });
        listed.removeIf(row -> !access.mayList(connection, row.xid()));
        if (listed.size() <= Protocol.MAX_GROUP_COUNT) {
            return listed;
        }
        LOGGER.warn("list of branches is truncated: count={} limit={}", listed.size(), Protocol.MAX_GROUP_COUNT);
        // Branches in doubt first: once they are completed, the next recovery scan finds the others.
        listed.sort(Comparator.comparing(each -> each.state() != BranchState.PREPARED));
        return listed.subList(0, Protocol.MAX_GROUP_COUNT);
    }

    private static BranchState stateOf(XaBranch branch) {
        return switch (branch.state()) {
            case ACTIVE -> BranchState.ACTIVE;
            case ROLLED_BACK -> BranchState.ROLLED_BACK;
            case PREPARED, COMMITTING -> BranchState.PREPARED;
        };
    }
}
