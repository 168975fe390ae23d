package io.epona.broker.transaction;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Target;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.Origin;
import io.epona.broker.store.OwnMessage;
import io.epona.broker.store.Producers;
import io.epona.protocol.Inquiry;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the outcome of checked transactions that stay prepared and undecided. Each check request is a message to the
 * queue of the transaction's group, from which any process of the group consumes it. A checker that does not know the
 * outcome requeues the request, which is redelivered later like any message. A lost request, for example a purged or
 * dead-lettered one, is sent again. Branches of other transaction managers are not checked. Event loop only.
 */
public final class Inquiries {
    private static final Logger LOGGER = LoggerFactory.getLogger(Inquiries.class);

    /** The default properties of a check queue. The checker decides when to stop retrying. */
    private static final Map<String, String> BACKOFF = Map.of(
            "maxDeliveries", "0",
            "redeliveryDelayMs", "5000",
            "redeliveryBackoff", "2",
            "maxRedeliveryDelayMs", "3600000");

    /** How often the broker looks for undecided transactions whose check request is lost. */
    private static final long SWEEP_MS = 60_000;

    private static final long ROOM_PAUSE_MS = 1_000;
    private static final long ROOM = 64 * 1024;
    private static final long ASKED = 1;

    private final BrokerLoop loop;
    private final Throttle throttle;
    private final EpochClock clock;
    private final BranchStore store;
    private final State state;
    private final OwnMessage message = new OwnMessage();
    private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::ms));
    /** Branches whose check request was sent. The sweep removes the decided ones. */
    private final Set<Branch> asked = new LinkedHashSet<>();

    private BrokerLoop.Timer timer;
    private long timerMs;
    private boolean isSweepScheduled;

    /** The broker state that sending check requests needs. */
    public record State(Destinations destinations, Publisher publisher, Producers producers, EffectWriter effects) {}

    private record Due(long ms, Branch branch) {}

    public Inquiries(BrokerLoop loop, Throttle throttle, EpochClock clock, BranchStore store, State state) {
        this.loop = loop;
        this.throttle = throttle;
        this.clock = clock;
        this.store = store;
        this.state = state;
    }

    /** Called when the broker starts serving. Picks up the transactions that were left undecided. */
    public void begin() {
        store.onPrepared(this::add);
        for (Branch branch : store.all()) {
            if (state.producers().lastSequence(branch.number()) == ASKED) {
                asked.add(branch);
            } else if (branch.is(Branch.State.PREPARED)) {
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
        asked.removeIf(branch -> store.find(branch.xid()) != branch);
        for (Branch branch : List.copyOf(asked)) {
            MessageQueue queue = state.destinations().findQueue(queueOf(branch));
            if (queue == null || queue.messageCount() == 0) {
                LOGGER.warn("check request for an undecided transaction was lost, resending: xid={}", branch.xid());
                asked.remove(branch);
                add(clock.time(), branch);
            } else if (!throttle.isDiskFull()) {
                configure(queue);
            }
        }
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !asked.isEmpty()) {
            isSweepScheduled = true;
            loop.schedule(SWEEP_MS, this::sweep);
        }
    }

    private static String queueOf(Branch branch) {
        return Inquiry.queueOf(new String(branch.xid().getBranchQualifier(), StandardCharsets.UTF_8));
    }

    /** The checker's consumer has usually created the queue already, without properties. */
    private void configure(MessageQueue queue) {
        Map<String, String> own =
                state.destinations().properties(queue.name(), false).values();
        if (!own.keySet().containsAll(BACKOFF.keySet())) {
            state.destinations()
                    .setProperties(
                            queue, DestinationProperties.NONE.with(BACKOFF).with(own));
        }
    }

    private void add(Branch branch) {
        int formatId = branch.xid().getFormatId();
        if (Inquiry.isWanted(formatId)) {
            add(branch.preparedMs() + TimeUnit.SECONDS.toMillis(Inquiry.afterSeconds(formatId)), branch);
        }
    }

    private void add(long askMs, Branch branch) {
        due.add(new Due(askMs, branch));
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
        while (!due.isEmpty() && due.peek().ms() <= nowMs) {
            Branch branch = due.poll().branch();
            if (store.find(branch.xid()) != branch) {
                // Most transactions are decided by now.
                continue;
            } else if (throttle.isDiskFull() || !throttle.hasRoomFor(ROOM) || !ask(branch, nowMs)) {
                due.add(new Due(nowMs + ROOM_PAUSE_MS, branch));
            }
        }
        arm();
        scheduleSweep();
    }

    /** Returns false if the queue is paused or full. */
    private boolean ask(Branch branch, long nowMs) {
        String queue = queueOf(branch);
        try {
            configure(state.destinations().createQueue(queue));
            Target target = state.destinations().target(queue, true, Requester.BROKER);
            if (target.intake() != null && !target.intake().isOpen()) {
                return false;
            }
            Origin origin = new Origin(branch.number(), ASKED);
            state.publisher().publish(target, message.encode(question(branch), nowMs), null, origin, true);
            state.producers().advance(branch.number(), ASKED, state.effects().lastPosition());
            // The record of the request may expire: a duplicate request is harmless.
            state.producers().abandon(branch.number(), nowMs);
        } catch (RefusedException e) {
            state.publisher().logRefusal("check request for " + branch.xid(), e);
        }
        asked.add(branch);
        return true;
    }

    private static OwnMessage.Fields question(Branch branch) {
        return new OwnMessage.Fields(
                true,
                queueOf(branch),
                "ID:" + Long.toHexString(branch.number()) + "-" + ASKED,
                Map.of(Inquiry.XID, branch.xid().toString()),
                new String(branch.xid().getGlobalTransactionId(), StandardCharsets.UTF_8));
    }
}
