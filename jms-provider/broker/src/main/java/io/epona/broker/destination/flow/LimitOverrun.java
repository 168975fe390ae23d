package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.message.queue.MessageQueue;
import java.util.HashMap;
import java.util.Map;

/**
 * A full or paused destination that receives unconfirmed sends, which can be neither blocked nor rejected. The broker
 * tells their client to request confirmations, so only those in transit should arrive: at most a window per session.
 * Their credit is not withheld, since that would stall the session's other sends. A client that sends more has ignored
 * the request, and its credit is withheld.
 */
final class LimitOverrun implements BackpressureSource {
    private final DestinationSendGate gate;
    private final Bottleneck bottleneck = new Bottleneck();
    private final Map<ProducerCredit, Long> inTransitBytes = new HashMap<>();

    /** The queue that was full at the last poll, if any, and its removed count then. */
    private MessageQueue full;

    private long removedCount;

    LimitOverrun(DestinationSendGate gate) {
        this.gate = gate;
    }

    void onAccepted(ProducerCredit producer, long bytes) {
        if (inTransitBytes.getOrDefault(producer, 0L) < producer.fullWindow()) {
            inTransitBytes.merge(producer, bytes, Long::sum);
        } else {
            bottleneck.withhold(producer, bytes, Long.MAX_VALUE);
        }
    }

    @Override
    public boolean poll(long nowNs) {
        MessageQueue former = full;
        full = gate.isPaused() ? null : gate.fullQueue();
        if (full != null) {
            long count = full == former ? full.entries().removedCount() - removedCount : 0;
            bottleneck.onConsumed(count, count * full.entries().averageLength());
            removedCount = full.entries().removedCount();
        }
        return !gate.hasRoom();
    }

    @Override
    public Bottleneck bottleneck() {
        return bottleneck;
    }

    @Override
    public void forget(ProducerCredit producer) {
        inTransitBytes.remove(producer);
        bottleneck.forget(producer);
    }
}
