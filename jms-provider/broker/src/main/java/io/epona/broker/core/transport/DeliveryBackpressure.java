package io.epona.broker.core.transport;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.protocol.transport.FrameAssembler;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameSessions;
import io.epona.protocol.transport.OutboundFrameMemoryBudget;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Pauses the deliveries for which the budget of unsent frames has no room, and resumes them in turn. Event loop only.
 */
final class DeliveryBackpressure {
    private static final int POLL_MS = 2;

    /** Counting visits every socket, so it is rare unless the budget is exhausted. */
    private static final int POLLS_PER_RECOUNT = 25;

    private final OutboundFrameMemoryBudget budget;
    private final BrokerEventLoop loop;
    private final Set<BufferedClientSocket> unserved = new LinkedHashSet<>();
    /**
     * The paused sockets that had frames buffered. They are resumed last, or one busy client would take the whole
     * budget each time.
     */
    private final Set<BufferedClientSocket> served = new LinkedHashSet<>();

    private boolean isPollScheduled;
    private long pollCount;

    /** Whether a large message was held back since the last check for stalled sockets. */
    private boolean isLargeWaiting;

    DeliveryBackpressure(OutboundFrameMemoryBudget budget, BrokerEventLoop loop) {
        this.budget = budget;
        this.loop = loop;
    }

    FrameAssembler newAssembler(FrameLink link, FrameSessions sessions, Runnable onCompleted) {
        return new FrameAssembler(link, sessions, budget, onCompleted);
    }

    OutgoingFrameBuffer newBuffer() {
        return OutgoingFrameBuffer.charging(budget);
    }

    /**
     * Whether messages may be written; if not, the peer is resumed when they may.
     *
     * @param buffered the bytes that were written to the peer in this duty cycle
     */
    boolean admits(BufferedClientSocket socket, FrameLink link, long buffered) {
        if (budget.admits(link, buffered)) {
            return true;
        }
        (buffered > 0 ? served : unserved).add(socket);
        return false;
    }

    /** Like {@link #admits}, for one large message. */
    boolean admitsLarge(BufferedClientSocket socket, long messageNumber, int length) {
        if (budget.messages().admits(messageNumber, length)) {
            return true;
        }
        isLargeWaiting = true;
        unserved.add(socket);
        return false;
    }

    /** Called once all peers are flushed. */
    void endCycle() {
        if (budget.isRecountDue()) {
            boolean wasExhausted = budget.isExhausted();
            budget.recount();
            if (wasExhausted && !budget.isExhausted()) {
                resume();
            }
        }
        if (!isPollScheduled && !(unserved.isEmpty() && served.isEmpty())) {
            // A duty cycle follows every timer.
            isPollScheduled = true;
            loop.schedule(POLL_MS, this::poll);
        }
    }

    private void poll() {
        isPollScheduled = false;
        if (++pollCount % POLLS_PER_RECOUNT == 0) {
            budget.recount();
            if (isLargeWaiting || budget.isExhausted()) {
                isLargeWaiting = false;
                budget.evictStalled();
            }
        }
        if (!budget.isExhausted()) {
            resume();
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
