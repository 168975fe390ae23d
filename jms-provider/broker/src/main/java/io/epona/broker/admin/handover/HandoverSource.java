package io.epona.broker.admin.handover;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.CrossShardMover;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.session.DeliveryRecall;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.broker.storage.handover.OutgoingHandover.Transfer;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.TransferOutcome;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Hands messages, schedules and duplicate ids over to other shards. It has at most one open transfer, which stays
 * locked, also through a restart, until a client brings the target's decision. Every client is offered that transfer,
 * so it does not matter how many there are, or when one stops.
 */
public final class HandoverSource implements CrossShardMover.TransferSource {
    /** The maximum size of a transfer's fragment, which must fit into one frame. */
    private static final int FRAGMENT_LENGTH = 192 * 1024;

    static final String NOT_DURABLE = "subscription is not durable";
    static final String NOT_ALLOWED = "user may not administer the destination";

    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final ExternalBodyStore bodies;
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final QueuedMessageReader queued;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final BrokerEventLoop loop;
    private final ScheduleHandover schedules;
    private final DuplicateIdHandover duplicateIds;
    private final DeliveryRecall recall;
    private final HoldSurvey survey;
    private final int fragmentLength;
    /** The content of the open transfer; null if none is open, or if its content was gone after a restart. */
    private LockedTransfer locked;
    /** Null until the open transfer is first read. */
    private TransferReader reader;

    private BacklogSearch search;
    private Refusal scheduleRefusal;

    /** The version of the map for which the last search has ended. */
    private long sweptVersion;

    /**
     * The target queue of the open transfer; null unless this incarnation has opened it to move messages between
     * queues.
     */
    private OtherQueue otherQueue;

    private record OtherQueue(QueueName name, Consumer<String> onSettled) {}

    /**
     * Locks the messages of a recovered transfer.
     *
     * @param frameLimit the longest frame that a broker takes unfragmented
     */
    public HandoverSource(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            ExternalBodyStore bodies,
            QueuedMessageReader queued,
            MessageRemover removal,
            DeliveryStatistics statistics,
            SubscriptionCatchUpCoordinator catchUp,
            ScheduleHandover schedules,
            OpenWork work,
            DeliveryRecall recall,
            HoldSurvey survey,
            BrokerEventLoop loop,
            int frameLimit) {
        this.destinations = destinations;
        this.numbers = numbers;
        this.bodies = bodies;
        this.shards = destinations.shards();
        this.effects = effects;
        this.queued = queued;
        this.removal = removal;
        this.statistics = statistics;
        this.catchUp = catchUp;
        this.schedules = schedules;
        this.recall = recall;
        this.survey = survey;
        this.duplicateIds = new DuplicateIdHandover(destinations, effects, work);
        this.loop = loop;
        this.fragmentLength = Math.min(FRAGMENT_LENGTH, frameLimit / 2);
        locked =
                shards.outgoing().open() == null ? null : lock(shards.outgoing().open());
    }

    private LockedTransfer lock(Transfer transfer) {
        shards.supervised().setHasMovedMessages(transfer.scope() == HandoverScope.OTHER_QUEUE);
        if (transfer.scope() == HandoverScope.SCHEDULES) {
            return schedules.lock(transfer.messages().getFirst().number());
        } else if (transfer.scope() == HandoverScope.DUPLICATE_IDS) {
            return duplicateIds.lock(new DuplicateIdHandover.Copy(transfer.destination(), transfer.target()));
        }
        MessageQueue queue = destinations.queueByNumber(transfer.destination());
        return queue == null ? null : new LockedMessages(transfer, queue, queued, removal, statistics, effects);
    }

    /**
     * Applies a target's receipt, and offers the next fragment of the open transfer or of a new one; or reports the
     * remaining keys.
     */
    public void take(AdminRequest request, BacklogSelection selection, BacklogReceipt receipt)
            throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        BacklogOffer offer = selection.scope() == HandoverScope.REMAINING_KEYS
                ? request.get(() -> remainingKeys(selection))
                : nextFragment(request, selection, receipt);
        if (offer == null) {
            // A client may resend any request, so it can also be repeated here.
            queued.park(request.continuation(() -> take(request, selection, receipt)));
            return;
        }
        request.whenDurable(
                () -> request.respond(socket -> HandoverResponseEncoder.taken(socket, request.number(), offer)));
    }

    private BacklogOffer remainingKeys(BacklogSelection selection) throws RequestRejectedException {
        checkIsSource(selection);
        long version = selection.mapVersion();
        Predicate<MessageQueue> isSwept = _ -> sweptVersion == version;
        if (search != null && search.mapVersion() == version) {
            Set<MessageQueue> left =
                    search.sweeps().stream().map(QueueSweep::queue).collect(Collectors.toSet());
            isSwept = isSwept.or(queue -> !left.contains(queue));
        }
        byte[] content = survey.report(isSwept, fragmentLength);
        return BacklogOffer.of(new TransferFragment(0, version, shards.shard(), 0, 0, 0, 0, content));
    }

    /** Returns null if a fetch has failed, as do the methods that it calls. */
    private BacklogOffer nextFragment(AdminRequest request, BacklogSelection selection, BacklogReceipt receipt)
            throws RequestRejectedException {
        if (shards.outgoing().open() != null) {
            effects.require(Durability.FSYNC).run(() -> settle(request.authorizer(), receipt));
        }
        BacklogOffer otherwise = locked == null ? openNext(request, selection) : null;
        return locked == null ? otherwise : request.get(() -> read(request.authorizer(), receipt));
    }

    private BacklogOffer read(ConnectionAuthorizer authorizer, BacklogReceipt receipt) {
        if (!authorizer.mayAdminister(locked.queue())) {
            return blocked("batch destination=" + locked.queue().uri(), NOT_ALLOWED);
        }
        Transfer transfer = shards.outgoing().open();
        if (reader == null && !locked.fetch()) {
            return null;
        }
        reader = reader == null ? new TransferReader(transfer, contentOf(transfer), bodies) : reader;
        TransferFragment fragment = reader.read(
                shards.shard(), receipt.transfer() == transfer.number() ? receipt.received() : 0, fragmentLength);
        return fragment == null ? null : BacklogOffer.of(fragment);
    }

    /**
     * Reads the open transfer. A transfer to another queue is empty after a restart, because that queue's name is not
     * journaled. The target then repeats its decision if it has made one, and otherwise refuses the transfer.
     */
    private BacklogTransfer contentOf(Transfer transfer) {
        if (transfer.scope() != HandoverScope.OTHER_QUEUE) {
            return locked.read();
        }
        return otherQueue == null
                ? BacklogTransfer.ofMessages(transfer.scope(), locked.queue(), List.of())
                : BacklogTransfer.ofMessages(
                        transfer.scope(), otherQueue.name(), locked.read().entries());
    }

    private static BacklogOffer blocked(String subject, String reason) {
        return BacklogOffer.blockedBy(ReasonTexts.withReason(subject, reason));
    }

    private void settle(ConnectionAuthorizer authorizer, BacklogReceipt receipt) {
        Transfer transfer = shards.outgoing().open();
        if (locked == null || locked.isGone()) {
            shards.outgoing().set(null, effects);
            search = null;
        } else if (receipt.transfer() == transfer.number()
                && receipt.outcome() != TransferOutcome.PENDING
                && authorizer.mayAdminister(locked.queue())) {
            boolean isStored = receipt.outcome() == TransferOutcome.STORED;
            try (RecordGroup group = effects.openGroup()) {
                shards.outgoing().set(null, effects);
                locked.settle(isStored);
                group.end();
            }
            Refusal refusal = isStored
                    ? null
                    : Refusal.of(
                            receipt.reason(),
                            transfer.messages().size(),
                            effects.reserve().isDiskFull(),
                            loop.nanoTime());
            onSettled(authorizer, transfer, refusal);
        } else {
            return;
        }
        locked = null;
        reader = null;
        otherQueue = null;
        shards.supervised().setHasMovedMessages(false);
    }

    /** @param refusal null if the transfer is stored */
    private void onSettled(ConnectionAuthorizer authorizer, Transfer transfer, Refusal refusal) {
        if (transfer.scope() == HandoverScope.SCHEDULES) {
            scheduleRefusal = refusal;
        } else if (transfer.scope() == HandoverScope.DUPLICATE_IDS) {
            duplicateIds.onSettled(transfer, refusal);
        } else if (otherQueue != null) {
            otherQueue.onSettled().accept(refusal == null ? null : refusal.reason());
        } else if (search != null) {
            search.onSettled(refusal);
        }
        if (refusal == null && transfer.scope() != HandoverScope.DUPLICATE_IDS) {
            String kind = transfer.scope() == HandoverScope.SCHEDULES ? "schedules" : "messages";
            int count = transfer.messages().size();
            authorizer.audit(
                    "handed over", "destination", locked.queue().uri(), "shard", transfer.target(), kind, count);
        }
    }

    /** Opens the next transfer if possible. The returned offer applies only if none was opened. */
    private BacklogOffer openNext(AdminRequest request, BacklogSelection selection) throws RequestRejectedException {
        if (selection.scope() == HandoverScope.OPEN_TRANSFER) {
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
        Transfer transfer =
                new Transfer(numbers.take(), selection.mapVersion(), destination, target, selection.scope(), messages);
        effects.require(Durability.FSYNC).run(() -> shards.outgoing().set(transfer, effects));
        locked = lock(transfer);
    }

    @Override
    public void openForOtherQueue(
            MessageQueue queue, List<TakenMessage> messages, QueueName target, int shard, Consumer<String> onSettled) {
        assert shards.outgoing().open() == null : "a batch is open";
        otherQueue = new OtherQueue(target, onSettled);
        BacklogSelection selection = new BacklogSelection(
                HandoverScope.OTHER_QUEUE, ShardSets.of(shard), shards.map().version(), 0);
        open(selection, queue.number(), shard, messages);
    }

    private BacklogOffer openMessages(AdminRequest request, BacklogSelection selection)
            throws RequestRejectedException {
        if (search == null || !search.isFor(selection)) {
            search = new BacklogSearch(selection, destinations, queued, recall::recall);
        }
        BacklogSearch.Result found = request.get(() ->
                search.next((queue, target) -> veto(request.authorizer(), queue, target, selection), loop.nanoTime()));
        if (!found.transfer().isEmpty()) {
            open(selection, found.queue().number(), found.target(), found.transfer());
        } else if (search.isComplete()) {
            sweptVersion = search.mapVersion();
            search = null;
            return BacklogOffer.COMPLETE;
        }
        return search.isAwaitingRead() ? null : BacklogOffer.blockedBy(found.blocker());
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

    /**
     * Opens the next transfer of duplicate ids. Ids for targets that are not ready are reported as omitted, since only
     * the client knows whether to wait for those targets.
     */
    private BacklogOffer openDuplicateIds(ConnectionAuthorizer authorizer, BacklogSelection selection) {
        if (!duplicateIds.fetch()) {
            return null;
        }
        DuplicateIdHandover.Step step = duplicateIds.next(
                selection.targets(), name -> authorizer.mayAdminister(name) ? null : NOT_ALLOWED, loop.nanoTime());
        if (step.copy() == null) {
            return step.blocker().isEmpty()
                    ? BacklogOffer.completeWithout(step.omitted())
                    : BacklogOffer.blockedBy(step.blocker());
        }
        open(selection, step.copy().destination(), step.copy().target(), List.of());
        return BacklogOffer.SEARCHING;
    }

    private void checkIsSource(BacklogSelection selection) throws RequestRejectedException {
        ShardMap map = shards.map();
        if (map == null || map.version() != selection.mapVersion()) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    ReasonTexts.MAP_CHANGED + ": version=" + (map == null ? 0 : map.version()) + " expected="
                            + selection.mapVersion());
        }
        ShardRule rule = map.moving();
        MovePhase phase = rule == null ? MovePhase.NONE : rule.phase();
        boolean isLosingSlots = rule != null && ShardSets.contains(rule.sources(), shards.shard());
        boolean isSource = switch (selection.scope()) {
            case ALL -> !ShardSets.contains(map.shardsWithSlots(), shards.shard());
            case SCHEDULES -> phase == MovePhase.NONE || phase == MovePhase.ASSIGNED;
            case DUPLICATE_IDS, REMAINING_KEYS -> isLosingSlots && phase != MovePhase.FENCED;
            case OTHER_QUEUE -> false;
            default -> isLosingSlots && phase == MovePhase.ASSIGNED;
        };
        if (!isSource) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "shard has nothing to hand over: shard=" + shards.shard());
        }
    }

    /** Why nothing of a destination may be taken for a target now; null if it may. */
    private String veto(ConnectionAuthorizer authorizer, QueueName name, int target, BacklogSelection selection) {
        if (!authorizer.mayAdminister(name)) {
            return NOT_ALLOWED;
        }
        return ShardSets.contains(selection.targets(), target) ? null : "shard " + target + " is not ready";
    }

    private String veto(ConnectionAuthorizer authorizer, MessageQueue queue, int target, BacklogSelection selection) {
        if (!queue.isDurable()) {
            return NOT_DURABLE;
        } else if (catchUp.isReadingHistory(queue)) {
            return "subscription is catching up or seeking";
        } else if (!queue.awaitedHolders().isEmpty()) {
            return "consumers from before a restart have yet to resume";
        } else if (shards.outgoing().isPaused(queue.number())) {
            return "messages are being purged, moved or rescheduled";
        }
        return veto(authorizer, queue.fullName(), target, selection);
    }

    /**
     * The search for messages to hand over; null unless one has begun and is incomplete. It may belong to an earlier
     * map.
     */
    BacklogSearch search() {
        return search;
    }

    /** Adds the locked messages to the audit. */
    public void audit(ReferenceCountCheck check) {
        if (locked instanceof LockedMessages messages && !messages.isGone()) {
            messages.audit(check);
        }
    }
}
