package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PrefetchRecall;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.recall.IsolationTurn;
import io.epona.broker.message.recall.KeptGroup;
import io.epona.broker.message.recall.PrefetchedDeliveries;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.journal.JournalReads;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Runs the {@linkplain PrefetchRecall#sweep sweeps} of all queues on one timer, which stops while none needs any. Event
 * loop only.
 */
final class RecallSweeper {
    /**
     * A timer that is this late shows a pause of the broker, after which acknowledgements wait unread in the sockets.
     */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int IDLE_TICKS_AFTER_PAUSE = 5;

    /** A turn that no delivery has used by then is given back, since another consumer may have taken the message. */
    private static final long UNUSED_TURN_MS = 200;

    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final DestinationPolicyResolver policies;
    private final JournalReads reads;
    private final ArrayDeque<MessageQueue> listed = new ArrayDeque<>();
    private final ArrayDeque<Poll> polls = new ArrayDeque<>();
    private final QueueScanBudget budget = new QueueScanBudget();

    /** All sweeps between two ticks of the timer share this. */
    private final QueueScanBudget extraBudget = new QueueScanBudget();

    private final Runnable onTimer = this::onTimer;
    private boolean isTimerSet;
    private long timerSetNs;
    private int idleTicks;

    private record Poll(QueueConsumer consumer, List<QueueConsumer> holders, Runnable task) {
        boolean isWaiting(long nowMs) {
            return consumer.demand().isPolling()
                    && (consumer.isolationTurn().isExpected(nowMs)
                            || holders.stream()
                                    .anyMatch(holder -> holder.prefetched().isBeingRecalled(nowMs)));
        }
    }

    RecallSweeper(BrokerEventLoop loop, EpochClock clock, DestinationPolicyResolver policies, JournalReads reads) {
        this.reads = reads;
        this.loop = loop;
        this.clock = clock;
        this.policies = policies;
        extraBudget.refill(1);
    }

    /** Called after each dispatch of a queue. */
    void watch(MessageQueue queue) {
        if (queue.needsSweep() && queue.recallState().setListedForSweep(true)) {
            listed.add(queue);
            setTimer();
        }
    }

    /**
     * Sweeps a queue ahead of the timer, because a dispatch has had nothing for a consumer with demand.
     *
     * @return whether the sweep has stopped for a read
     */
    boolean sweepFor(QueueConsumer consumer) {
        if (consumer.demand().hasDemand() && !extraBudget.isSpent()) {
            sweep(consumer.queue(), extraBudget);
        }
        return extraBudget.endScan();
    }

    /**
     * Recalls messages for a poll that has found none.
     *
     * @return whether the poll has to wait. The task then runs once the clients have responded
     */
    boolean recallFor(QueueConsumer consumer, Runnable task) {
        MessageQueue queue = consumer.queue();
        if (!consumer.demand().isPolling() || !queue.needsSweep()) {
            return false;
        }
        if (sweepFor(consumer)) {
            reads.park(() -> {
                if (!recallFor(consumer, task)) {
                    task.run();
                }
            });
            return true;
        }
        Poll poll = new Poll(consumer, new PrefetchRecall(queue).beingRecalled(clock.time()), task);
        boolean isWaiting = poll.isWaiting(clock.time());
        if (isWaiting) {
            polls.add(poll);
            setTimer();
        }
        return isWaiting;
    }

    void onGranted(IsolationTurn turn) {
        if (turn.onGranted()) {
            loop.schedule(UNUSED_TURN_MS, () -> {
                turn.endIfUnused();
                loop.requestCycle();
            });
            resumePolls();
        }
    }

    /** The acknowledgement timeout takes the {@link KeptGroup} from a hung application. */
    void limitKeptGroup(QueueConsumer consumer) {
        long timeoutMs = policies.consumerLimits(consumer.queue().fullName()).ackTimeoutMs();
        KeptGroup group = consumer.keptGroup();
        if (timeoutMs > 0 && group.key() != 0) {
            group.setTimeout(loop.schedule(timeoutMs, () -> group.replace(0))::cancel);
        }
    }

    private void setTimer() {
        if (!isTimerSet) {
            isTimerSet = true;
            timerSetNs = loop.nanoTime();
            loop.schedule(PrefetchedDeliveries.STALE_MS, onTimer);
        }
    }

    private void onTimer() {
        isTimerSet = false;
        boolean hasPaused = idleTicks == 0 && loop.nanoTime() - timerSetNs >= PAUSE_NS;
        idleTicks = hasPaused ? IDLE_TICKS_AFTER_PAUSE : Math.max(0, idleTicks - 1);
        if (idleTicks > 0) {
            setTimer();
            return;
        }
        extraBudget.refill(1);
        int sharers = listed.size();
        for (int left = sharers; left > 0; left--) {
            MessageQueue queue = listed.remove();
            queue.recallState().setListedForSweep(false);
            budget.refill(sharers);
            if (sweep(queue, budget)) {
                watch(queue);
            }
        }
        resumePolls();
        loop.requestCycle();
    }

    /** The consumers of a paused destination may go on with what they have prefetched. */
    private boolean sweep(MessageQueue queue, QueueScanBudget available) {
        return queue.needsSweep()
                && !queue.isDiscarded()
                && !policies.isDeliveryPaused(queue.fullName())
                && new PrefetchRecall(queue).sweep(clock.time(), available);
    }

    /** Continues the polls that no longer wait for the response to a recall. */
    void resumePolls() {
        for (int left = polls.size(); left > 0; left--) {
            Poll poll = polls.remove();
            if (poll.isWaiting(clock.time())) {
                polls.add(poll);
                setTimer();
            } else {
                poll.task().run();
            }
        }
    }
}
