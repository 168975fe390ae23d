package io.epona.broker.session;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.transaction.Branch;
import io.epona.broker.transaction.BranchAnswer;
import io.epona.broker.transaction.BranchCompletion;
import io.epona.broker.transaction.Branches;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Inquiry;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchState;
import io.epona.protocol.wire.BranchVerb;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the XA requests of clients (start, end, complete, list) and responds to them. Event loop only. */
public final class BranchRequests {
    private static final Logger LOGGER = LoggerFactory.getLogger(BranchRequests.class);

    /** The request id of a client that expects no response. */
    private static final long NO_REQUEST = 0;

    /** How long a branch waits for full or paused destinations before it is rolled back. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);

    private static final long RETRY_MS = 20;

    private final Branches branches;
    private final BranchCompletion completion;
    private final BrokerLoop loop;
    private final Answers answers;
    private final BranchFrames frames = new BranchFrames();

    public BranchRequests(Branches branches, BranchCompletion completion, BrokerLoop loop, Answers answers) {
        this.branches = branches;
        this.completion = completion;
        this.loop = loop;
        this.answers = answers;
    }

    public void start(Connection connection, ClientSession session, long request, Branches.Start start) {
        answer(connection, session, request, branches.start(session, start));
    }

    public void end(Connection connection, ClientSession session, long request, Branches.End end) {
        answer(connection, session, request, branches.end(session, end));
    }

    /** Responds immediately: neither start nor end promises durability. */
    private void answer(Connection connection, ClientSession session, long request, BranchAnswer answer) {
        if (request != NO_REQUEST) {
            connection.tell(peer -> frames.answer(peer, request, session.number(), answer));
        }
    }

    /** Prepares, commits, rolls back or forgets a branch, and responds once the outcome is durable. */
    public void complete(
            Connection connection, ClientSession session, long request, BranchVerb verb, BranchXid xid, long parts) {
        complete(connection, session, new Completion(request, verb, xid, parts, loop.nanoTime()));
    }

    /** A completion request and its arrival time. */
    private record Completion(long request, BranchVerb verb, BranchXid xid, long parts, long sinceNs) {}

    /** Retries for a limited time if the branch has sent to a full or paused destination. */
    private void complete(Connection connection, ClientSession session, Completion wanted) {
        BranchVerb verb = wanted.verb();
        BranchXid xid = wanted.xid();
        if (completion.shouldWait(verb, xid) && loop.nanoTime() - wanted.sinceNs() < PATIENCE_NS) {
            int generation = connection.generation();
            loop.schedule(RETRY_MS, () -> {
                // After a resume the client resends the request.
                if (connection.generation() == generation && connection.peer() != null) {
                    complete(connection, session, wanted);
                }
            });
            return;
        }
        BranchAnswer answer = complete(connection, verb, xid, wanted.parts());
        if (isOperators(verb)) {
            connection.permissions().note("decided", "xid", xid, "as", verb, "xaCode", answer.code());
        }
        session.afterDurable(peer -> frames.answer(peer, wanted.request(), session.number(), answer));
    }

    private BranchAnswer complete(Connection connection, BranchVerb verb, BranchXid xid, long parts) {
        try {
            if (isOperators(verb)) {
                connection.permissions().require(Right.ADMINISTER, Scope.BROKER);
            } else if (Inquiry.isWanted(xid.getFormatId())) {
                requireGroupMember(connection.permissions(), verb, xid);
            }
            return completion.complete(verb, xid, parts);
        } catch (RefusedException e) {
            return BranchAnswer.protocol(e.code().label() + " " + e.getMessage());
        }
    }

    /**
     * Preparing a checked transaction makes the broker create the group's queue and write to it, and completing one
     * answers the check in that queue. Both therefore require a permission on that queue.
     */
    private void requireGroupMember(Permissions permissions, BranchVerb verb, BranchXid xid) throws RefusedException {
        Branch branch = branches.store().find(xid);
        if (verb == BranchVerb.PREPARE || branch != null && branch.is(Branch.State.PREPARED)) {
            Scope queue = Scope.queue(Inquiry.queueOf(new String(xid.getBranchQualifier(), StandardCharsets.UTF_8)));
            if (!permissions.has(Right.SEND, queue)) {
                permissions.require(Right.RECEIVE, queue);
            }
        }
    }

    private static boolean isOperators(BranchVerb verb) {
        return verb == BranchVerb.OPERATOR_COMMIT || verb == BranchVerb.OPERATOR_ROLLBACK;
    }

    public void list(Connection connection, ClientSession session, long request, boolean isAll) {
        answers.readOnly(connection, request, () -> {
            // Any transaction manager may list prepared branches, because it needs them for recovery.
            if (isAll) {
                connection.permissions().require(Right.ADMINISTER, Scope.BROKER);
            }
            List<BranchFrames.Listed> listed = listed(isAll);
            session.afterDurable(peer ->
                    answers.readOnly(connection, request, () -> frames.list(peer, request, session.number(), listed)));
        });
    }

    /** @param isAll whether to include branches that are not prepared */
    private List<BranchFrames.Listed> listed(boolean isAll) {
        List<BranchFrames.Listed> listed = new ArrayList<>();
        for (Branch branch : branches.store().all()) {
            if (isAll || branch.is(Branch.State.PREPARED)) {
                listed.add(new BranchFrames.Listed(branch.xid(), stateOf(branch), branch, 0));
            }
        }
        branches.store().outcomes().heuristic().forEach((xid, entry) -> {
            BranchState state = entry.outcome() == BranchOutcome.HEURISTICALLY_COMMITTED
                    ? BranchState.HEURISTICALLY_COMMITTED
                    : BranchState.HEURISTICALLY_ROLLED_BACK;
            listed.add(new BranchFrames.Listed(xid, state, null, entry.completedMs()));
        });
        if (listed.size() <= Protocol.MAX_GROUP_COUNT) {
            return listed;
        }
        LOGGER.warn("list of branches is truncated: count={} limit={}", listed.size(), Protocol.MAX_GROUP_COUNT);
        // Branches in doubt first: once they are completed, the next recovery scan finds the others.
        listed.sort(Comparator.comparing(each -> each.state() != BranchState.PREPARED));
        return listed.subList(0, Protocol.MAX_GROUP_COUNT);
    }

    private static BranchState stateOf(Branch branch) {
        return switch (branch.state()) {
            case ACTIVE -> BranchState.ACTIVE;
            case ROLLED_BACK -> BranchState.ROLLED_BACK;
            case PREPARED -> BranchState.PREPARED;
        };
    }
}
