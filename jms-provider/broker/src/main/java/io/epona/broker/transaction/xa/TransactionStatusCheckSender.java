package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.XidFormat;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Requests the outcome of checked transactions that stay prepared and undecided. Each check request is a message to the
 * queue of the transaction's group, from which any process of the group consumes it. A checker that does not know the
 * outcome requeues the request, which is redelivered later like any message. A lost request, for example a purged or
 * dead-lettered one, is sent again. Branches of other transaction managers are not checked. Event loop only.
 */
public final class TransactionStatusCheckSender {
    private static final AsyncLogger LOGGER = AsyncLogger.of(TransactionStatusCheckSender.class);

    /** The default properties of a check queue. The checker decides when to stop retrying. */
    private static final Map<String, String> BACKOFF = Map.of(
            "maxDeliveries", "0",
            "redeliveryDelayMs", "5000",
            "redeliveryBackoff", "2",
            "maxRedeliveryDelayMs", "3600000");

    /** How often the broker looks for undecided transactions whose check request is lost. */
    private static final long SWEEP_MS = 60_000;

    /** More than the clocks drift apart while a timer runs. */
    private static final long CLOCK_STEP_MS = 10_000;

    private static final long ROOM_PAUSE_MS = 1_000;
    private static final long REQUESTED = 1;

    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final XaBranchStore store;
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final DuplicateSendDetector duplicateDetector;
    private final JournalEffectWriter effects;
    private final GeneratedMessageEncoder message = new GeneratedMessageEncoder();
    private final PriorityQueue<PendingCheck> due = new PriorityQueue<>(Comparator.comparingLong(PendingCheck::ms));
    /** Branches whose check request was sent. The sweep removes the decided ones. */
    private final Set<XaBranch> requested = new LinkedHashSet<>();

    private BrokerEventLoop.Timer timer;
    private long timerMs;
    private boolean isSweepScheduled;

    private record PendingCheck(long ms, XaBranch branch) {}

    public TransactionStatusCheckSender(
            BrokerEventLoop loop,
            EpochClock clock,
            XaBranchStore store,
            DestinationRegistry destinations,
            SentMessageRouter router,
            DuplicateSendDetector duplicateDetector,
            JournalEffectWriter effects) {
        this.loop = loop;
        this.clock = clock;
        this.store = store;
        this.destinations = destinations;
        this.router = router;
        this.duplicateDetector = duplicateDetector;
        this.effects = effects;
    }

    /** Called when the broker starts serving. Picks up the transactions that were left undecided. */
    public void begin() {
        store.onPrepared(this::add);
        for (XaBranch branch : store.all()) {
            // An earlier build has also requested checks of branches with legacy format ids.
            if (XidFormat.isChecked(branch.xid()) && duplicateDetector.lastSequence(branch.number()) == REQUESTED) {
                requested.add(branch);
            } else if (branch.isPrepared()) {
                add(branch);
            }
        }
        sweep();
    }

    /**
     * An empty check queue has no request in flight or delayed, so the group's undecided transactions need new ones.
     */
    private void sweep() {
        isSweepScheduled = false;
        requested.removeIf(branch -> store.find(branch.xid()) != branch);
        for (XaBranch branch : List.copyOf(requested)) {
            MessageQueue queue = destinations.findQueue(queueOf(branch));
            if (queue == null || queue.messageCount() == 0) {
                LOGGER.warn("check request for an undecided transaction was lost, resending: xid={}", branch.xid());
                requested.remove(branch);
                add(clock.time(), branch);
            } else if (!effects.reserve().isDiskFull()) {
                configure(queue);
            }
        }
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !requested.isEmpty()) {
            isSweepScheduled = true;
            loop.schedule(SWEEP_MS, this::sweep);
        }
    }

    private static String queueOf(XaBranch branch) {
        return TransactionStatusCheckProtocol.queueOf(
                new String(branch.xid().getBranchQualifier(), StandardCharsets.UTF_8));
    }

    /** The checker's consumer has usually created the queue already, without properties. */
    private void configure(MessageQueue queue) {
        Map<String, String> own = destinations.properties(queue.name(), false).values();
        if (!own.keySet().containsAll(BACKOFF.keySet())) {
            destinations.setProperties(
                    queue, DestinationProperties.NONE.with(BACKOFF).with(own));
        }
    }

    private void add(XaBranch branch) {
        int formatId = branch.xid().getFormatId();
        // A clock that has since been set back may have given it a time in the future.
        if (XidFormat.isChecked(branch.xid())) {
            add(
                    Math.min(branch.preparedMs(), clock.time())
                            + TimeUnit.SECONDS.toMillis(TransactionStatusCheckProtocol.afterSeconds(formatId)),
                    branch);
        }
    }

    private void add(long askMs, XaBranch branch) {
        due.add(new PendingCheck(askMs, branch));
        if (timer == null || askMs < timerMs) {
            arm();
        }
    }

    private void arm() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (!due.isEmpty()) {
            timerMs = due.peek().ms();
            timer = loop.schedule(Math.max(0, timerMs - clock.time()), this::run);
        }
    }

    private void run() {
        timer = null;
        long nowMs = clock.time();
        if (timerMs - nowMs > CLOCK_STEP_MS) {
            // The timer has run out, so the clock was set back meanwhile.
            List<PendingCheck> pending = List.copyOf(due);
            due.clear();
            pending.forEach(check -> due.add(new PendingCheck(check.ms() - (timerMs - nowMs), check.branch())));
        }
        while (!due.isEmpty() && due.peek().ms() <= nowMs) {
            XaBranch branch = due.poll().branch();
            if (store.find(branch.xid()) != branch) {
                // Most transactions are decided by now.
                continue;
            } else if (!sendRequest(branch, nowMs)) {
                due.add(new PendingCheck(nowMs + ROOM_PAUSE_MS, branch));
            }
        }
        arm();
        scheduleSweep();
    }

    /** Returns false if the queue is paused or full, or the disk has no room. */
    private boolean sendRequest(XaBranch branch, long nowMs) {
        StoredMessage request = message.encode(checkRequest(branch), nowMs);
        if (!effects.reserve().admit(DiskUse.MESSAGES, 1, request.length())) {
            return false;
        }
        String queue = queueOf(branch);
        try {
            configure(destinations.createQueue(queue));
            SendDestination destination = destinations.target(queue, true, DestinationAuthorizer.BROKER);
            if (destination.sendGate() != null && !destination.sendGate().isOpen()) {
                return false;
            }
            ProducerSequence origin = new ProducerSequence(branch.number(), REQUESTED);
            router.publish(destination, request, origin);
            duplicateDetector.advance(branch.number(), REQUESTED, effects.lastPosition());
            // The record of the request may expire: a duplicate request is harmless.
            duplicateDetector.abandon(branch.number());
        } catch (RequestRejectedException e) {
            router.logRejection("check request for " + branch.xid(), e);
        }
        requested.add(branch);
        return true;
    }

    private static GeneratedMessageEncoder.MessageContent checkRequest(XaBranch branch) {
        return new GeneratedMessageEncoder.MessageContent(
                true,
                queueOf(branch),
                "ID:" + Long.toHexString(branch.number()) + "-" + REQUESTED,
                Map.of(TransactionStatusCheckProtocol.XID, branch.xid().toString()),
                new String(branch.xid().getGlobalTransactionId(), StandardCharsets.UTF_8));
    }
}
