package io.epona.broker.transaction.xa;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.ResolutionStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finishes the cross-shard transactions that their clients have left in doubt. Event loop only.
 *
 * <p>A client prepares the coordinator, then the other shards. It commits the coordinator, which pins the outcome, then
 * the others. After {@value #IN_DOUBT_MS} ms the coordinator rolls back a branch that is still prepared, and tells the
 * other shards of a pinned commit until all have confirmed it. Any other shard queries the coordinator. Since that one
 * was prepared first, it has rolled back a transaction that it does not know.
 *
 * <p>While the session that has prepared the branch is still connected, the coordinator waits up to
 * {@value #CONNECTED_IN_DOUBT_MS} ms instead. That client will decide by itself, but its requests to any shard may wait
 * behind large messages on a slow link.
 */
public final class CrossShardResolver {
    private static final AsyncLogger LOGGER = AsyncLogger.of(CrossShardResolver.class);
    private static final long IN_DOUBT_MS = 10_000;
    private static final long CONNECTED_IN_DOUBT_MS = 300_000;
    private static final long SWEEP_MS = 1_000;

    private final XaBranchStore store;
    private final XaVerbDispatcher dispatcher;
    private final ShardMembership membership;
    private final JournalEffectWriter effects;
    private final BrokerEventLoop loop;
    private final Consumer<BranchResolution> relay;
    private Map<BranchXid, Progress> unresolved = new HashMap<>();
    private boolean isScheduled;

    private static final class Progress {
        private long waitedMs;
        private BooleanSupplier isClientConnected = () -> false;
        /** The set of shards that have confirmed the commit. */
        private int done;
    }

    /** @param relay sends a message to another shard once everything appended so far is durable */
    public CrossShardResolver(
            XaBranchStore store,
            XaVerbDispatcher dispatcher,
            ShardMembership membership,
            JournalEffectWriter effects,
            BrokerEventLoop loop,
            Consumer<BranchResolution> relay) {
        this.store = store;
        this.dispatcher = dispatcher;
        this.membership = membership;
        this.effects = effects;
        this.loop = loop;
        this.relay = relay;
    }

    /**
     * Schedules a search for overdue transactions. Called when the broker starts serving, and whenever it has prepared
     * a cross-shard transaction.
     */
    public void watch() {
        if (!isScheduled && membership.map() != null) {
            isScheduled = true;
            loop.schedule(SWEEP_MS, this::sweep);
        }
    }

    /**
     * Called after a request to prepare a cross-shard transaction.
     *
     * @param isClientConnected whether the requesting session is still open on the same socket, so that none of its
     *     frames is lost
     */
    public void onPrepare(BranchXid xid, BooleanSupplier isClientConnected) {
        XaBranch branch = store.find(xid);
        if (branch != null && branch.isCoordinatedBy(membership.shard())) {
            unresolved.computeIfAbsent(xid, _ -> new Progress()).isClientConnected = isClientConnected;
        }
    }

    private void sweep() {
        isScheduled = false;
        Map<BranchXid, Progress> earlier = unresolved;
        unresolved = new HashMap<>();
        for (XaOutcomeTable.XaOutcomeEntry outcome :
                List.copyOf(store.outcomes().pinned())) {
            if (isOverdue(outcome.xid(), earlier)) {
                int waiting = confirm(outcome, 0);
                ShardSets.list(waiting)
                        .forEach(shard -> relay.accept(message(ResolutionStep.COMMIT, shard, outcome.xid())));
            }
        }
        for (XaBranch branch : List.copyOf(store.all())) {
            if (branch.isCrossShard() && isOverdue(branch.xid(), earlier) && !awaitsClient(branch)) {
                resolve(branch);
            }
        }
        if (!unresolved.isEmpty()) {
            watch();
            loop.requestCycle();
        }
    }

    private boolean isOverdue(BranchXid xid, Map<BranchXid, Progress> earlier) {
        Progress progress = earlier.getOrDefault(xid, new Progress());
        unresolved.put(xid, progress);
        progress.waitedMs += SWEEP_MS;
        return progress.waitedMs > IN_DOUBT_MS;
    }

    private boolean awaitsClient(XaBranch branch) {
        Progress progress = unresolved.get(branch.xid());
        return progress.waitedMs <= CONNECTED_IN_DOUBT_MS && progress.isClientConnected.getAsBoolean();
    }

    private void resolve(XaBranch branch) {
        if (branch.isCoordinatedBy(membership.shard())) {
            LOGGER.warn(
                    "cross-shard transaction was not committed in time, and is rolled back: xid={} shards={} connection={}",
                    branch.xid(),
                    ShardSets.list(branch.shards()),
                    branch.origin().connection());
            rollBack(branch);
        } else if (!ShardSets.contains(membership.map().shards(), branch.coordinator())) {
            // A pinned commit would have kept the coordinator from being removed.
            rollBack(branch);
        } else {
            relay.accept(message(ResolutionStep.QUERY, branch.coordinator(), branch.xid()));
        }
    }

    /** Rolls a branch back without counting a failed delivery, because the application had asked to commit. */
    private void rollBack(XaBranch branch) {
        branch.work().markUncounted();
        complete(BranchVerb.ROLLBACK, branch);
    }

    private void complete(BranchVerb verb, XaBranch branch) {
        dispatcher.complete(new XaCompleteRequest(verb, branch.xid(), 0, branch.shards(), null, false, false));
    }

    private BranchResolution message(ResolutionStep step, int to, BranchXid xid) {
        return new BranchResolution(step, to, ShardSets.of(membership.shard()), xid);
    }

    /**
     * Handles a message from another shard.
     *
     * @return the response, which is valid once everything appended so far is durable; null for none
     */
    public BranchResolution onMessage(BranchResolution message) {
        if (membership.map() == null || message.to() != membership.shard() || message.from() == 0) {
            return null;
        }
        BranchXid xid = message.xid();
        XaBranch branch = store.find(xid);
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        int sender = ShardSets.lowest(message.from());
        if (message.step() == ResolutionStep.QUERY && branch == null) {
            return respond(
                    outcome != null && outcome.isCommitted() ? ResolutionStep.COMMIT : ResolutionStep.ROLLBACK,
                    sender,
                    xid);
        } else if (message.step() == ResolutionStep.DONE && outcome != null && outcome.isPinned()) {
            confirm(outcome, message.from());
        } else if (message.step() == ResolutionStep.ROLLBACK && isCoordinatedBy(branch, sender)) {
            rollBack(branch);
        } else if (message.step() == ResolutionStep.COMMIT && isCoordinatedBy(branch, sender)) {
            complete(BranchVerb.COMMIT, branch);
        }
        // On a full disk the branch stays prepared, and the coordinator repeats its decision.
        return message.step() == ResolutionStep.COMMIT && store.find(xid) == null
                ? respond(ResolutionStep.DONE, sender, xid)
                : null;
    }

    private boolean isCoordinatedBy(XaBranch branch, int shard) {
        return branch != null && branch.isCoordinatedBy(shard) && shard != membership.shard();
    }

    /**
     * Builds a response. For an unknown transaction it first appends a record, which must be durable before the
     * response is sent. That silences a deposed leader, which may lack the transaction because its successor has
     * prepared it.
     */
    private BranchResolution respond(ResolutionStep step, int to, BranchXid xid) {
        if (store.outcomes().find(xid) == null) {
            store.forgetOutcome(xid, effects);
        }
        return message(step, to, xid);
    }

    /** Notes shards that have committed, and unpins the outcome once all have. Returns the set of the others. */
    private int confirm(XaOutcomeTable.XaOutcomeEntry outcome, int shards) {
        Progress progress = unresolved.getOrDefault(outcome.xid(), new Progress());
        progress.done |= shards | ShardSets.of(membership.shard());
        // A shard is removed only when it has no branch left.
        int waiting = outcome.shards() & ~progress.done & membership.map().shards();
        if (waiting == 0) {
            // An fsync of its own would delay the client's next commit. If the record is lost, the shards confirm
            // again.
            effects.deferrable(true).run(() -> store.recordOutcome(outcome.xid(), BranchOutcome.COMMITTED, effects));
        }
        return waiting;
    }
}
