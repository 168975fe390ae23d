package io.epona.broker.transport;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.protocol.transport.OutboundFrameMemoryBudget;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Pauses deliveries to all clients while unsent frames exhaust their budget, and resumes them in turn. Event loop only. */
final class DeliveryBackpressure {
    private static final int POLL_MS = 2;

    private final OutboundFrameMemoryBudget budget;
    private final BrokerEventLoop loop;
    private final Set<BufferedClientSocket> unserved = new LinkedHashSet<>();
    /** These go last, or one busy client would take the whole budget each time. */
    private final Set<BufferedClientSocket> served = new LinkedHashSet<>();

    private boolean isPollScheduled;

    DeliveryBackpressure(OutboundFrameMemoryBudget budget, BrokerEventLoop loop) {
        this.budget = budget;
        this.loop = loop;
    }

    OutgoingFrameBuffer newBuffer() {
        return OutgoingFrameBuffer.charging(budget);
    }

    /**
     * Whether messages may be written; if not, the peer is resumed when they may.
     *
     * @param wasServed whether something was written to the peer in this duty cycle
     */
    boolean admits(BufferedClientSocket peer, boolean wasServed) {
        if (budget.isExhausted()) {
            (wasServed ? served : unserved).add(peer);
            return false;
        }
        return true;
    }

    /** Called once all peers are flushed. */
    void endCycle() {
        if (!budget.isExhausted()) {
            return;
        }
        budget.recount();
        if (!budget.isExhausted()) {
            resume();
        } else if (!isPollScheduled) {
            // A duty cycle follows every timer.
            isPollScheduled = true;
            loop.schedule(POLL_MS, () -> isPollScheduled = false);
        }
    }

    private void resume() {
        unserved.removeAll(served);
        List<BufferedClientSocket> paused = new ArrayList<>(unserved);
        paused.addAll(served);
        unserved.clear();
        served.clear();
        paused.forEach(BufferedClientSocket::resume);
    }
}
