package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;

/**
 * Applies the {@link PrefetchWindow} of a session's consumers. A timer ends each period, because a consumer that is
 * blocked or idle makes no call that could. Guarded by the session lock.
 */
final class PrefetchResizer {
    private final FrameWriter writer;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;

    PrefetchResizer(
            FrameWriter writer,
            SessionLink link,
            SessionTransport transport,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests) {
        this.writer = writer;
        this.lock = link.lock();
        this.transport = transport;
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
    }

    /** Begins a period for a consumer that has used half its credit, unless one is under way or the window is fixed. */
    void measure(ClientConsumer consumer) {
        PrefetchCredit credit = consumer.prefetch();
        if (!credit.isMeasured() && !credit.window().isFixed() && canReturnMessages()) {
            credit.window().beginPeriod(lock.nowNs());
            credit.setMeasured(startTimer(consumer));
        }
    }

    private boolean canReturnMessages() {
        return transport.protocolVersion() >= Protocol.HOLD_VERSION;
    }

    /** Returns false if there is no link. */
    private boolean startTimer(ClientConsumer consumer) {
        return writer.schedule(() -> onTimer(consumer), PrefetchWindow.PERIOD_MS) != null;
    }

    /** Event loop, without the lock. */
    private void onTimer(ClientConsumer consumer) {
        lock.lock();
        try {
            if (!consumer.isClosing() && consumer.failure() == null) {
                endPeriod(consumer);
            }
        } finally {
            lock.unlock();
        }
    }

    private void endPeriod(ClientConsumer consumer) {
        PrefetchCredit credit = consumer.prefetch();
        PrefetchWindow window = credit.window();
        int before = window.size();
        window.endPeriod(lock.nowNs());
        credit.setMeasured(window.isGrown() && startTimer(consumer));
        if (!credit.isMeasured()) {
            // Without a timer, nothing would shrink it later.
            window.reset();
        }
        if (window.size() > before) {
            credit.onGrown(window.size() - before);
        } else if (window.size() < before && !credit.isShrinking() && canReturnMessages() && !requests.isSealed()) {
            shrink(consumer);
        }
    }

    /**
     * Returns the messages beyond the window to the broker, while the application goes on with the others. Credit is
     * revoked first, or the broker would resend the returned messages among later ones that are still in transit.
     *
     * <p>The request is not resent after a reconnect, since it would wait behind sends that may need this consumer to make room.
     * The reopening of the consumer revokes its credit, and completes the request.
     */
    private void shrink(ClientConsumer consumer) {
        PrefetchCredit credit = consumer.prefetch();
        RequestsAwaitingResponse.Request request = requests.addFrameless(() -> {
            if (canReturnMessages()) {
                consumers.returnPrefetched(consumer, credit.window().size());
            }
            credit.endShrink();
            flow.grant(consumer);
            consumer.arrived();
            lock.signalArrival();
        });
        credit.beginShrink(request);
        if (consumer.isOpenOnLink()) {
            writer.write(SessionRequestEncoder.look(request.number(), consumer.number(), true));
        }
    }
}
