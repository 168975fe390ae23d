package io.epona.jms.placement;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.HandoverRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.reason.MoveBlocker.Kind;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ScheduleRow;
import io.epona.protocol.report.ShardBacklogRow;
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
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Carries stored messages, schedules and duplicate ids from one shard to others. It only passes on a source's fragments
 * and the targets' receipts, and the shards journal all progress. So it may stop at any point, and any number of
 * clients may run it at once. For one thread; methods block.
 */
public final class ShardHandover {
    /** How long a step goes on starting new transfers. */
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(1);

    private static final MoveBlocker IN_PROGRESS = new MoveBlocker(Kind.IN_PROGRESS, "handover in progress");

    private final ShardFanOut shards;
    private final LongSupplier nanoTime;
    private final Consumer<String> progress;

    ShardHandover(ShardFanOut shards, LongSupplier nanoTime, Consumer<String> progress) {
        this.progress = progress;
        this.shards = shards;
        this.nanoTime = nanoTime;
    }

    /** Tells a move's targets, while its senders are paused, for how many messages they must reserve numbers. */
    void announce(ShardRule rule) throws JMSException {
        long expected = 0;
        for (int source : ShardSets.list(rule.sources())) {
            expected += ShardState.read(shards.on(source)).messages();
        }
        for (int target : ShardSets.list(expected == 0 ? 0 : rule.targets())) {
            shards.on(target).call(HandoverRequests.put(TransferFragment.NONE, expected));
        }
    }

    /**
     * Whether a schedule can move. Its name must be free on the new shard. The move's shards must be ready for a
     * handover, and so must shard 0, whose supervisor may finish the move.
     */
    boolean canMove(ScheduleRow schedule, ShardRule rule) throws JMSException {
        for (int shard : ShardSets.list(rule.shards() | ShardSets.of(0))) {
            if (whyNotReady(shards.on(shard)) != null) {
                return false;
            }
        }
        return shards.on(rule.home()).rows(ReportType.SCHEDULES, "").stream()
                .noneMatch(other -> other.name().equals(schedule.name()));
    }

    static boolean isFull(AdminSession shard) throws JMSException {
        MoveBlocker problem = whyNotReady(shard);
        return problem != null && problem.kind() == Kind.DISK_FULL;
    }

    /** Returns null if the shard is ready for transfers. */
    private static MoveBlocker whyNotReady(AdminSession shard) throws JMSException {
        return ReasonTexts.blockerOf(shard.shard(), shard.call(HandoverRequests.put(TransferFragment.NONE, 0)));
    }

    /**
     * Hands over for about a second, and returns what is left. The first blocker
     * {@linkplain MoveBlocker#isProgress is progress} if the step has only run out of time.
     *
     * @param lastMessage for the moving keys, a message number from after the source's last transaction that has sent
     *     to them
     */
    List<MoveBlocker> step(ShardMap map, AdminSession source, HandoverScope scope, long lastMessage)
            throws JMSException {
        List<MoveBlocker> blockers = new ArrayList<>();
        if (scope == HandoverScope.SCHEDULES) {
            for (ScheduleRow schedule : leavingSchedules(map, source)) {
                blockers.addAll(conflicts(schedule, ruleOf(map, schedule), source));
            }
            if (!blockers.isEmpty()) {
                return blockers;
            }
        }
        int targets = map.moving() == null || scope == HandoverScope.SCHEDULES
                ? map.shardsWithSlots()
                : map.moving().finalShards();
        int ready = 0;
        boolean isClosed = map.moving() != null && map.moving().phase() == MovePhase.CLOSED;
        boolean awaitsRoom = false;
        for (int target : ShardSets.list(targets)) {
            MoveBlocker problem = whyNotReady(shards.on(target));
            if (problem == null || scope == HandoverScope.DUPLICATE_IDS && !isClosed && takesLateIds(problem)) {
                ready |= ShardSets.of(target);
            } else {
                blockers.add(problem);
                awaitsRoom |= isClosed
                        && problem.kind() == Kind.DISK_FULL
                        && ShardSets.contains(map.moving().targets(), target);
            }
        }
        BacklogOffer last = carry(map, source, new BacklogSelection(scope, ready, map.version(), lastMessage));
        MoveBlocker blocker = ReasonTexts.blockerOf(last);
        // Duplicate ids are left out for a shard that is not ready. Waiting helps only if it lacks room.
        if (last.isComplete() && (blocker == null || !awaitsRoom)) {
            if (blocker != null) {
                progress.accept("warning: shard " + source.shard() + " has not handed over " + blocker);
            }
            return List.of();
        }
        blockers.addAll(0, describe(blocker, progressOf(source)));
        return blockers;
    }

    /**
     * Tells the targets of an assigned move the outcomes of the transactions that were open on its sources, since
     * repeats of their duplicate ids wait there.
     */
    void updateDuplicateIds(ShardMap map) throws JMSException {
        int ready = 0;
        for (int target : ShardSets.list(map.moving().targets())) {
            if (shards.isReachable(target)) {
                MoveBlocker problem = whyNotReady(shards.on(target));
                ready |= problem == null || takesLateIds(problem) ? ShardSets.of(target) : 0;
            }
        }
        BacklogSelection ids = new BacklogSelection(HandoverScope.DUPLICATE_IDS, ready, map.version(), 0);
        for (int source : ShardSets.list(ready == 0 ? 0 : map.moving().sources())) {
            if (shards.isReachable(source)) {
                carry(map, shards.on(source), ids);
            }
        }
    }

    /**
     * Whether a target takes the duplicate ids of late commits although its disk is full. It uses its reserve for them,
     * because the messages that fill it may be held until the move ends.
     */
    private static boolean takesLateIds(MoveBlocker problem) {
        return problem.kind() == Kind.DISK_FULL;
    }

    /** @param blocker null if the source is not blocked */
    private static List<MoveBlocker> describe(MoveBlocker blocker, List<MoveBlocker> details) {
        if (blocker == null) {
            boolean lacksEstimate = details.isEmpty() || details.get(0).kind() == Kind.FINISHING;
            return List.of(lacksEstimate ? IN_PROGRESS : details.get(0));
        }
        return Stream.concat(Stream.of(blocker), details.stream().filter(detail -> !detail.isProgress()))
                .toList();
    }

    /** See {@link ShardBacklogRow#HANDOVER}. */
    static List<MoveBlocker> progressOf(AdminSession source) throws JMSException {
        return ShardState.backlog(source, ShardBacklogRow.HANDOVER);
    }

    /**
     * After a move, finishes the transfer that a client has left open on a shard, and hands over the schedules that do
     * not belong there. A forced move or a restore may leave either behind.
     *
     * @return what keeps schedules on the shard; empty if none is left
     */
    List<MoveBlocker> settle(ShardMap map, AdminSession source) throws JMSException {
        carry(map, source, BacklogSelection.OPEN_TRANSFER);
        int left = leavingSchedules(map, source).size();
        while (left > 0) {
            List<MoveBlocker> blockers = step(map, source, HandoverScope.SCHEDULES, 0);
            int before = left;
            left = leavingSchedules(map, source).size();
            if (left >= before) {
                return blockers;
            }
        }
        return List.of();
    }

    private static ShardRule ruleOf(ShardMap map, ScheduleRow schedule) {
        EponaDestination destination = EponaDestination.parse(schedule.destination());
        return map.ruleFor(destination.name(), destination.isQueue());
    }

    private static List<ScheduleRow> leavingSchedules(ShardMap map, AdminSession source) throws JMSException {
        return source.rows(ReportType.SCHEDULES, "").stream()
                .filter(schedule -> !ShardSets.contains(ruleOf(map, schedule).finalShards(), source.shard()))
                .toList();
    }

    /**
     * Describes a copy of a leaving schedule on another shard of its rule, which blocks the handover. The rule's home
     * shard, which receives the schedule, can recognize only its own copy.
     */
    private List<MoveBlocker> conflicts(ScheduleRow schedule, ShardRule rule, AdminSession source) throws JMSException {
        for (int shard : ShardSets.list(rule.finalShards() & ~ShardSets.of(rule.home()))) {
            for (ScheduleRow other : shards.on(shard).rows(ReportType.SCHEDULES, "")) {
                if (other.name().equals(schedule.name()) && other.destination().equals(schedule.destination())) {
                    return List.of(new MoveBlocker(
                            Kind.OTHER,
                            "schedule name=" + schedule.name() + " reason=\"shard " + shard
                                    + " has it too, delete it on shard " + source.shard() + " with shardRouting=0\""));
                }
            }
        }
        return List.of();
    }

    /**
     * Carries a shard's open transfer, if it has one, until the shard has settled it.
     *
     * @return why this client cannot do that; otherwise empty
     */
    public static String carryOpenTransfer(ShardFanOut shards, AdminSession source) throws JMSException {
        return new ShardHandover(shards, source.session().lock()::nowNs, line -> {})
                .carry(shards.map(), source, BacklogSelection.OPEN_TRANSFER)
                .blocker();
    }

    /**
     * Carries transfers until the source is complete or blocked, or the step's time is up. Even then it finishes the
     * open transfer if it can.
     */
    private BacklogOffer carry(ShardMap map, AdminSession source, BacklogSelection wanted) throws JMSException {
        long startNs = nanoTime.getAsLong();
        BacklogSelection selection = wanted;
        BacklogReceipt receipt = BacklogReceipt.NONE;
        while (true) {
            BacklogOffer offer = source.call(HandoverRequests.take(selection, receipt));
            if (offer.isComplete() || !offer.blocker().isEmpty()) {
                return selection == wanted ? offer : BacklogOffer.SEARCHING;
            } else if (selection != wanted && offer.fragment().transfer() != receipt.transfer()) {
                // Another client has taken that transfer.
                return BacklogOffer.SEARCHING;
            }
            receipt = offer.fragment().transfer() == 0 ? BacklogReceipt.NONE : put(map, offer.fragment());
            if (nanoTime.getAsLong() - startNs >= STEP_NS) {
                selection = BacklogSelection.OPEN_TRANSFER;
            }
        }
    }

    private BacklogReceipt put(ShardMap map, TransferFragment fragment) throws JMSException {
        if (fragment.mapVersion() <= map.version() && !ShardSets.contains(map.shards(), fragment.target())) {
            // An earlier build may have removed the target of an open transfer. A duplicate is better than a loss.
            return new BacklogReceipt(fragment.transfer(), TransferOutcome.REFUSED, 0, "target was removed");
        }
        return shards.on(fragment.target()).call(HandoverRequests.put(fragment, 0));
    }
}
