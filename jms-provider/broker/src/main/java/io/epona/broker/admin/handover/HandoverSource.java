package io.epona.broker.admin.handover;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.handover.OutgoingHandover.Batch;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BatchOutcome;
import io.epona.protocol.wire.HandoverScope;
import java.util.List;

/**
 * Gives messages, schedules and duplicate ids away. It has at most one open batch, which stays set aside, also through a restart, until a client brings the
 * target's decision. Every client is offered that batch, so it does not matter how many there are, or when one stops.
 */
public final class HandoverSource {
    /** A piece is never sent in fragments. */
    private static final int PIECE_LENGTH = 192 * 1024;

    private static final String NOT_ALLOWED = "user may not administer the destination";

    private final BrokerState state;
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final DeliveryScheduler deliveries;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final BrokerEventLoop loop;
    private final ScheduleHandover schedules;
    private final DuplicateIdHandover duplicateIds;
    private final int pieceLength;
    /** That of the open batch; null if there is none, or if it was gone after a restart. */
    private Parcel parcel;
    /** Null until the open batch is first read. */
    private BatchReader reader;

    private BacklogSearch search;
    private Refusal scheduleRefusal;

    /**
     * Locks the messages of a recovered batch.
     *
     * @param frameLimit the longest frame that a broker takes in one piece
     */
    public HandoverSource(
            BrokerState state,
            DeliveryScheduler deliveries,
            SubscriptionCatchUpCoordinator catchUp,
            ScheduleHandover schedules,
            BrokerEventLoop loop,
            int frameLimit) {
        this.state = state;
        this.shards = state.shards();
        this.effects = state.effects();
        this.deliveries = deliveries;
        this.catchUp = catchUp;
        this.schedules = schedules;
        this.duplicateIds = new DuplicateIdHandover(state);
        this.loop = loop;
        this.pieceLength = Math.min(PIECE_LENGTH, frameLimit / 2);
        parcel = shards.outgoing().open() == null
                ? null
                : setAside(shards.outgoing().open());
    }

    private Parcel setAside(Batch batch) {
        if (batch.scope() == HandoverScope.SCHEDULES) {
            return schedules.parcelOf(batch.messages().get(0).number());
        } else if (batch.scope() == HandoverScope.DUPLICATE_IDS) {
            return duplicateIds.parcelOf(batch.destination());
        }
        MessageQueue queue = state.destinations().queueByNumber(batch.destination());
        return queue == null ? null : new LockedMessages(batch, queue, deliveries, effects);
    }

    /** Applies a target's receipt, and offers the next piece of the open batch, or of a new one. */
    public void take(AdminRequest request, BacklogSelection selection, BacklogReceipt receipt)
            throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        if (shards.outgoing().open() != null) {
            effects.require(Durability.FSYNC).run(() -> settle(request.authorizer(), receipt));
        }
        BacklogOffer otherwise = parcel == null ? openNext(request, selection) : null;
        BacklogOffer offer = parcel == null ? otherwise : request.get(() -> read(request.authorizer(), receipt));
        request.whenDurable(
                () -> request.respond(socket -> HandoverResponseEncoder.taken(socket, request.number(), offer)));
    }

    private BacklogOffer read(ConnectionAuthorizer authorizer, BacklogReceipt receipt) {
        if (!authorizer.mayAdminister(parcel.queue())) {
            return blocked("batch destination=" + parcel.queue().uri(), NOT_ALLOWED);
        }
        Batch batch = shards.outgoing().open();
        reader = reader == null ? new BatchReader(batch, parcel.read(), state.bodies()) : reader;
        return BacklogOffer.of(
                reader.read(shards.shard(), receipt.batch() == batch.number() ? receipt.received() : 0, pieceLength));
    }

    private static BacklogOffer blocked(String subject, String reason) {
        return BacklogOffer.blockedBy(subject + " reason=\"" + reason + '"');
    }

    private void settle(ConnectionAuthorizer authorizer, BacklogReceipt receipt) {
        Batch batch = shards.outgoing().open();
        if (parcel == null || parcel.isGone()) {
            shards.outgoing().set(null, effects);
            search = null;
        } else if (receipt.batch() == batch.number()
                && receipt.outcome() != BatchOutcome.PENDING
                && authorizer.mayAdminister(parcel.queue())) {
            boolean isStored = receipt.outcome() == BatchOutcome.STORED;
            try (RecordGroup group = effects.openGroup()) {
                shards.outgoing().set(null, effects);
                parcel.settle(isStored);
                group.end();
            }
            onSettled(authorizer, batch, isStored ? null : new Refusal(receipt.reason(), loop.nanoTime()));
        } else {
            return;
        }
        parcel = null;
        reader = null;
    }

    /** @param refusal null if the batch is stored */
    private void onSettled(ConnectionAuthorizer authorizer, Batch batch, Refusal refusal) {
        if (batch.scope() == HandoverScope.SCHEDULES) {
            scheduleRefusal = refusal;
        } else if (batch.scope() == HandoverScope.DUPLICATE_IDS) {
            duplicateIds.onSettled(batch, refusal);
        } else if (search != null) {
            search.onSettled(refusal);
        }
        if (refusal == null && batch.scope() != HandoverScope.DUPLICATE_IDS) {
            String kind = batch.scope() == HandoverScope.SCHEDULES ? "schedules" : "messages";
            int count = batch.messages().size();
            authorizer.audit("handed over", "destination", parcel.queue().uri(), "shard", batch.target(), kind, count);
        }
    }

    /** Opens the next batch. The result counts only if there is none. */
    private BacklogOffer openNext(AdminRequest request, BacklogSelection selection) throws RequestRejectedException {
        if (selection.scope() == HandoverScope.OPEN_BATCH) {
            return BacklogOffer.COMPLETE;
        }
        checkIsSource(selection);
        return switch (selection.scope()) {
            case SCHEDULES -> openSchedule(request.authorizer(), selection);
            case DUPLICATE_IDS -> openDuplicateIds(request.authorizer(), selection);
            default -> openMessages(request, selection);
        };
    }

    private void open(BacklogSelection selection, int destination, int target, List<TakenMessage> messages) {
        Batch batch = new Batch(
                state.numbers().take(), selection.mapVersion(), destination, target, selection.scope(), messages);
        effects.require(Durability.FSYNC).run(() -> shards.outgoing().set(batch, effects));
        parcel = setAside(batch);
    }

    private BacklogOffer openMessages(AdminRequest request, BacklogSelection selection)
            throws RequestRejectedException {
        if (search == null || !search.isFor(selection)) {
            search = new BacklogSearch(selection, state.destinations(), deliveries.reader());
        }
        BacklogSearch.Result found = request.get(() ->
                search.next((queue, target) -> veto(request.authorizer(), queue, target, selection), loop.nanoTime()));
        if (!found.batch().isEmpty()) {
            open(selection, found.queue().number(), found.target(), found.batch());
        } else if (search.isComplete()) {
            search = null;
            return BacklogOffer.COMPLETE;
        }
        return BacklogOffer.blockedBy(found.blocker());
    }

    private BacklogOffer openSchedule(ConnectionAuthorizer authorizer, BacklogSelection selection) {
        CronSchedule schedule = schedules.firstLeaving();
        if (schedule == null) {
            return BacklogOffer.COMPLETE;
        }
        int target = schedules.ruleOf(schedule).home();
        String veto = scheduleRefusal != null && scheduleRefusal.isRecent(loop.nanoTime())
                ? scheduleRefusal.reason()
                : veto(authorizer, ScheduleHandover.destinationOf(schedule), target, selection);
        if (veto != null) {
            return blocked("schedule name=" + schedule.name(), veto);
        }
        open(selection, 0, target, List.of(new TakenMessage(schedule.number(), 0)));
        return BacklogOffer.SEARCHING;
    }

    /** Senders wait meanwhile, so a window that cannot be copied at once is reported, and left for the next request. */
    private BacklogOffer openDuplicateIds(ConnectionAuthorizer authorizer, BacklogSelection selection) {
        DuplicateIdHandover.Step step = duplicateIds.next((name, target) -> veto(authorizer, name, target, selection));
        if (step.copy() == null) {
            return BacklogOffer.completeWithout(step.omitted());
        }
        open(selection, step.copy().destination(), step.copy().target(), List.of());
        return BacklogOffer.SEARCHING;
    }

    private void checkIsSource(BacklogSelection selection) throws RequestRejectedException {
        ShardMap map = shards.map();
        if (map == null || map.version() != selection.mapVersion()) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    "map was changed meanwhile: version=" + (map == null ? 0 : map.version()) + " expected="
                            + selection.mapVersion());
        }
        ShardRule rule = map.moving();
        MovePhase phase = rule == null ? MovePhase.NONE : rule.phase();
        boolean isLosingSlots = rule != null && ShardSets.contains(rule.sources(), shards.shard());
        boolean isSource =
                switch (selection.scope()) {
                    case ALL -> !ShardSets.contains(map.shardsWithSlots(), shards.shard());
                    case SCHEDULES -> phase == MovePhase.NONE || phase == MovePhase.ASSIGNED;
                    case DUPLICATE_IDS -> isLosingSlots && phase != MovePhase.FENCED;
                    default -> isLosingSlots && phase == MovePhase.ASSIGNED;
                };
        if (!isSource) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "shard has nothing to hand over: shard=" + shards.shard());
        }
    }

    /** Why nothing of a destination may be taken for a target now; null if it may. */
    private String veto(ConnectionAuthorizer authorizer, QueueName name, int target, BacklogSelection selection) {
        if (!effects.versions().allows(EffectType.HANDOVER_TAKEN)) {
            return "a node of this shard is too old for a handover";
        } else if (!authorizer.mayAdminister(name)) {
            return NOT_ALLOWED;
        }
        return ShardSets.contains(selection.targets(), target) ? null : "shard " + target + " is not ready";
    }

    private String veto(ConnectionAuthorizer authorizer, MessageQueue queue, int target, BacklogSelection selection) {
        if (!queue.isDurable()) {
            return "subscription is not durable";
        } else if (catchUp.isReadingHistory(queue)) {
            return "subscription is catching up or seeking";
        } else if (!queue.awaitedHolders().isEmpty()) {
            return "consumers from before a restart have yet to resume";
        }
        return veto(authorizer, queue.fullName(), target, selection);
    }

    /** Adds the locked messages to the audit. */
    public void audit(ReferenceCountCheck check) {
        if (parcel instanceof LockedMessages messages && !messages.isGone()) {
            messages.audit(check);
        }
    }
}
