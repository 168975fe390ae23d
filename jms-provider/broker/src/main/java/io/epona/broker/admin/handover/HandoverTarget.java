package io.epona.broker.admin.handover;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BacklogPiece;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.wire.BatchOutcome;
import io.epona.protocol.wire.HandoverScope;
import java.util.HashMap;
import java.util.Map;

/**
 * Receives batches, and stores or refuses each for good. A refusal is journaled like a success, so that a piece which another client
 * brings late cannot store what the source has unlocked.
 */
public final class HandoverTarget {
    /** Takes the message numbers ten seconds ahead of the clock. */
    private static final long MAX_EXPECTED = 1_000_000_000;

    private final BrokerState state;
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final ProducerThrottle throttle;
    private final BatchStore store;
    private final ScheduleHandover schedules;
    private final DuplicateIdHandover duplicateIds;
    private final Map<Integer, BatchAssembler> bySource = new HashMap<>();

    public HandoverTarget(
            BrokerState state,
            ProducerThrottle throttle,
            SubscriptionCatchUpCoordinator catchUp,
            ScheduleHandover schedules) {
        this.schedules = schedules;
        this.duplicateIds = new DuplicateIdHandover(state);
        this.state = state;
        this.shards = state.shards();
        this.effects = state.effects();
        this.throttle = throttle;
        this.store = new BatchStore(state, throttle, catchUp);
    }

    /**
     * Takes a piece. Without one, it says whether it would take a batch.
     *
     * @param expected how many messages the next move may bring; 0 if that is not known
     */
    public void put(AdminRequest request, long expected, BacklogPiece piece) throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        BacklogReceipt receipt;
        WriteDurabilityScope scope = effects.require(Durability.FSYNC);
        try {
            receipt = piece.batch() == 0 ? prepare(Math.min(expected, MAX_EXPECTED)) : receive(request, piece);
        } finally {
            scope.close();
        }
        request.whenDurable(
                () -> request.respond(socket -> HandoverResponseEncoder.put(socket, request.number(), receipt)));
    }

    private boolean isSupported() {
        return shards.map() != null && effects.versions().allows(EffectType.HANDOVER_RECEIVED);
    }

    private BacklogReceipt prepare(long expected) {
        if (!isSupported()) {
            return new BacklogReceipt(0, BatchOutcome.REFUSED, 0, "broker is no shard, or a node is too old");
        } else if (expected > shards.incoming().expected() && shards.arriving() == null) {
            shards.incoming().expect(expected, effects);
        }
        return throttle.isDiskFull()
                ? new BacklogReceipt(0, BatchOutcome.REFUSED, 0, "disk is full")
                : BacklogReceipt.NONE;
    }

    private BacklogReceipt receive(AdminRequest request, BacklogPiece piece) throws RequestRejectedException {
        if (!isSupported()
                || piece.target() != shards.shard()
                || piece.source() == shards.shard()
                || piece.source() >= ShardMap.MAX_SHARDS
                || piece.mapVersion() > shards.map().version()) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    "batch is for another shard or a later map: source=" + piece.source() + " target=" + piece.target()
                            + " mapVersion=" + piece.mapVersion());
        }
        BatchOutcome known = shards.incoming().outcomeOf(piece);
        if (known != BatchOutcome.PENDING) {
            return new BacklogReceipt(
                    piece.batch(), known, 0, known == BatchOutcome.STORED ? "" : "target has refused a batch");
        }
        BatchAssembler assembler = bySource.get(piece.source());
        if (assembler == null || !assembler.isFor(piece)) {
            forget(piece.source());
            assembler = new BatchAssembler(piece);
            bySource.put(piece.source(), assembler);
        }
        try {
            if (piece.start() != assembler.received() || !add(request.authorizer(), piece, assembler)) {
                return new BacklogReceipt(piece.batch(), BatchOutcome.PENDING, assembler.received(), "");
            }
            forget(piece.source());
            return new BacklogReceipt(piece.batch(), BatchOutcome.STORED, 0, "");
        } catch (RequestRejectedException e) {
            forget(piece.source());
            shards.incoming().decide(piece, false, 0, effects);
            return new BacklogReceipt(piece.batch(), BatchOutcome.REFUSED, 0, e.getMessage());
        }
    }

    /** Returns whether the batch is now stored, and throws to refuse it. */
    private boolean add(ConnectionAuthorizer authorizer, BacklogPiece piece, BatchAssembler assembler)
            throws RequestRejectedException {
        assembler.add(piece.content(), state.bodies());
        // A batch is checked before its external body takes disk space, and again when it is complete.
        boolean hasJustHead = assembler.received() == piece.headLength();
        if (throttle.isDiskFull() || hasJustHead && !throttle.hasRoomFor(assembler.length())) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, "target's disk is full");
        } else if (!hasJustHead && !assembler.isComplete()) {
            return false;
        } else if (!authorizer.mayAdminister(assembler.content().queue())) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED, "user may not administer the destination on the target");
        }
        BacklogBatch batch = assembler.content();
        if (batch.scope() == HandoverScope.SCHEDULES) {
            schedules.store(piece, batch);
        } else if (batch.scope() == HandoverScope.DUPLICATE_IDS) {
            duplicateIds.store(piece, batch);
        } else {
            MessageQueue queue = store.admit(authorizer, batch, piece.mapVersion());
            if (assembler.isComplete()) {
                store.store(piece, assembler.finish(), queue);
            }
        }
        return assembler.isComplete();
    }

    private void forget(int source) {
        BatchAssembler assembler = bySource.remove(source);
        if (assembler != null) {
            assembler.close();
        }
    }
}
