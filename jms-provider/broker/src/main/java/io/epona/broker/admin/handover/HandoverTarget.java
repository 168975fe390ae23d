package io.epona.broker.admin.handover;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.MoveTargets;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.TransferOutcome;
import java.util.HashMap;
import java.util.Map;

/**
 * Receives transfers, and stores or refuses each for good. A refusal is journaled like a success, so that a fragment
 * which another client brings late cannot store what the source has unlocked.
 */
public final class HandoverTarget {
    static final String DISK_FULL = "target's disk is full";

    /**
     * Limits the message numbers that are reserved for a move. This many put arrival times ten seconds ahead of the
     * clock.
     */
    private static final long MAX_EXPECTED = 1_000_000_000;

    private final ExternalBodyStore bodies;
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final TransferStore store;
    private final HoldRelease release;
    private final ScheduleHandover schedules;
    private final DuplicateIdHandover duplicateIds;
    private final Map<Integer, TransferAssembler> bySource = new HashMap<>();

    public HandoverTarget(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            ExternalBodyStore bodies,
            TransferStore store,
            HoldRelease release,
            ScheduleHandover schedules) {
        this.shards = destinations.shards();
        this.effects = effects;
        this.bodies = bodies;
        this.store = store;
        this.release = release;
        this.schedules = schedules;
        this.duplicateIds = new DuplicateIdHandover(destinations, effects, null);
    }

    /**
     * Receives a fragment of a transfer. A fragment with the transfer number 0 instead asks whether this shard is ready
     * for transfers, and any content in it reports a source's remaining keys.
     *
     * @param expected how many messages the next move may bring; 0 if that is not known
     */
    public void put(AdminRequest request, long expected, TransferFragment fragment) throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        if (fragment.transfer() == 0 && fragment.content().length > 0) {
            request.check(() -> release.apply(fragment));
        }
        BacklogReceipt receipt;
        WriteDurabilityScope scope = effects.require(Durability.FSYNC);
        try {
            receipt = fragment.transfer() == 0 ? prepare(Math.min(expected, MAX_EXPECTED)) : receive(request, fragment);
        } finally {
            scope.close();
        }
        request.whenDurable(
                () -> request.respond(socket -> HandoverResponseEncoder.put(socket, request.number(), receipt)));
    }

    private BacklogReceipt prepare(long expected) {
        if (shards.map() == null) {
            return new BacklogReceipt(0, TransferOutcome.REFUSED, 0, "broker is no shard");
        } else if (expected > shards.incoming().expected() && shards.arriving() == null) {
            shards.incoming().expect(expected, effects);
        }
        return effects.reserve().isDiskFull()
                ? new BacklogReceipt(0, TransferOutcome.REFUSED, 0, ReasonTexts.DISK_FULL)
                : BacklogReceipt.NONE;
    }

    private BacklogReceipt receive(AdminRequest request, TransferFragment fragment) throws RequestRejectedException {
        if (shards.map() == null
                || fragment.target() != shards.shard()
                || fragment.source() == shards.shard()
                || fragment.source() >= ShardMap.MAX_SHARDS
                || fragment.mapVersion() > shards.map().version()) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    "batch is for another shard or a later map: source=" + fragment.source() + " target="
                            + fragment.target() + " mapVersion=" + fragment.mapVersion());
        }
        TransferOutcome known = shards.incoming().outcomeOf(fragment);
        if (known != TransferOutcome.PENDING) {
            return new BacklogReceipt(
                    fragment.transfer(), known, 0, known == TransferOutcome.STORED ? "" : "target has refused a batch");
        }
        TransferAssembler assembler = bySource.get(fragment.source());
        if (assembler == null || !assembler.isFor(fragment)) {
            forget(fragment.source());
            assembler = new TransferAssembler(fragment);
            bySource.put(fragment.source(), assembler);
        }
        try {
            if (fragment.start() != assembler.received() || !add(request.authorizer(), fragment, assembler)) {
                return new BacklogReceipt(fragment.transfer(), TransferOutcome.PENDING, assembler.received(), "");
            }
            forget(fragment.source());
            return new BacklogReceipt(fragment.transfer(), TransferOutcome.STORED, 0, "");
        } catch (RequestRejectedException e) {
            forget(fragment.source());
            shards.incoming().decide(fragment, false, 0, effects);
            return new BacklogReceipt(fragment.transfer(), TransferOutcome.REFUSED, 0, e.getMessage());
        }
    }

    /** Returns whether the transfer is now stored, and throws to refuse it. */
    private boolean add(ConnectionAuthorizer authorizer, TransferFragment fragment, TransferAssembler assembler)
            throws RequestRejectedException {
        assembler.add(fragment.content(), bodies);
        if (assembler.content() == null) {
            return false;
        }
        // A transfer is checked before its external body takes disk space, and again when it is complete.
        boolean hasJustHead = assembler.received() == fragment.headLength();
        boolean mayUseReserve = assembler.content().scope() == HandoverScope.DUPLICATE_IDS;
        if (!hasJustHead && !assembler.isComplete()) {
            return false;
        } else if (!mayUseReserve && !admit(assembler, fragment.headLength())) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, DISK_FULL);
        } else if (!authorizer.mayAdminister(assembler.content().queue())) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED, "user may not administer the destination on the target");
        }
        BacklogTransfer transfer = assembler.content();
        if (transfer.scope() == HandoverScope.SCHEDULES) {
            schedules.store(fragment, transfer);
        } else if (transfer.scope() == HandoverScope.DUPLICATE_IDS) {
            duplicateIds.store(fragment, transfer);
        } else if (transfer.scope() == HandoverScope.OTHER_QUEUE) {
            MoveTargets.Target target = store.admitMoved(transfer);
            if (assembler.isComplete()) {
                store.publishMoved(fragment, assembler.finish(), target);
            }
        } else {
            MessageQueue queue = store.admit(authorizer, transfer, fragment.mapVersion());
            if (assembler.isComplete()) {
                store.store(fragment, assembler.finish(), queue);
                release.onStored(queue);
            }
        }
        return assembler.isComplete();
    }

    private boolean admit(TransferAssembler assembler, int headLength) {
        return assembler.isComplete()
                ? effects.reserve()
                        .admit(DiskUse.MESSAGES, assembler.content().entries().size(), headLength)
                : effects.reserve().admit(DiskUse.BODY, 1, assembler.length());
    }

    private void forget(int source) {
        TransferAssembler assembler = bySource.remove(source);
        if (assembler != null) {
            assembler.close();
        }
    }
}
