package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.ChunkedQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The consumers of a session, including closed ones whose deliveries are not yet settled. Guarded by the session lock.
 */
public final class SessionConsumerSet {
    private final Set<ClientConsumer> list = new LinkedHashSet<>();
    /** The consumers with unsent acknowledgements, which are usually few even among thousands. */
    private final ChunkedQueue<ClientConsumer> marked = new ChunkedQueue<>();

    /** The consumers that may have unacknowledged deliveries, so that a commit need not visit the others. */
    private final List<ClientConsumer> active = new ArrayList<>();
    /** The closed consumers, which wait for their deliveries to be settled. */
    private final Set<ClientConsumer> closed = new LinkedHashSet<>();

    private final PrefetchSlotTable waiting = new PrefetchSlotTable();
    private final XaMessageGroupOrderGuard orderGuard = new XaMessageGroupOrderGuard();
    private final TimedOutDeliveries timedOut = new TimedOutDeliveries();
    private final FrameWriter writer;

    public SessionConsumerSet(FrameWriter writer) {
        this.writer = writer;
    }

    /** The storage for the consumers' prefetched deliveries. */
    PrefetchSlotTable waiting() {
        return waiting;
    }

    public XaMessageGroupOrderGuard orderGuard() {
        return orderGuard;
    }

    public TimedOutDeliveries timedOut() {
        return timedOut;
    }

    void add(ClientConsumer consumer) {
        list.add(consumer);
        noteIfClosed(consumer);
    }

    void noteIfClosed(ClientConsumer consumer) {
        if (consumer.state() == ClientConsumer.State.CLOSED && list.contains(consumer)) {
            closed.add(consumer);
        }
    }

    /** Returns a copy. */
    List<ClientConsumer> closed() {
        return List.copyOf(closed);
    }

    void remove(ClientConsumer consumer) {
        list.remove(consumer);
        closed.remove(consumer);
        if (consumer.deliveries().setListedAsActive(false)) {
            active.remove(consumer);
        }
        if (consumer.deliveries().hasUnsentAcknowledgement()) {
            marked.remove(consumer);
        }
    }

    /** Drops all prefetched deliveries of a session that the broker has closed or will close. */
    public void dropPrefetched() {
        for (ClientConsumer consumer : list) {
            consumer.deliveries().dropPrefetched();
            consumer.deliveries().cache().clear();
        }
    }

    boolean contains(ClientConsumer consumer) {
        return list.contains(consumer);
    }

    /**
     * Returns a copy in order of opening, so that the earlier of two consumers of one durable subscription is reopened
     * first.
     */
    List<ClientConsumer> all() {
        return List.copyOf(list);
    }

    boolean isEmpty() {
        return list.isEmpty();
    }

    /** Takes a consumer's next delivery for the application; null if there is none. */
    InboundDelivery deliverNext(ClientConsumer consumer) {
        InboundDelivery delivery = consumer.deliveries().deliverNext();
        if (delivery != null && consumer.deliveries().setListedAsActive(true)) {
            active.add(consumer);
        }
        return delivery;
    }

    public boolean hasUnacknowledged() {
        for (ClientConsumer consumer : active) {
            if (consumer.deliveries().hasUnacknowledged()) {
                return true;
            }
        }
        return false;
    }

    /** Marks a delivery as acknowledged, in an automatic mode. */
    void acknowledge(ClientConsumer consumer, long deliveryId) {
        ConsumerDeliveryTracker deliveries = consumer.deliveries();
        // A timeout has been logged, and must not fail an XA branch that the session starts later.
        timedOut.take(consumer, deliveryId);
        boolean isMarked = deliveries.hasUnsentAcknowledgement();
        deliveries.acknowledge(deliveryId);
        if (!isMarked && deliveries.hasUnsentAcknowledgement()) {
            marked.add(consumer);
        }
    }

    /** Marks everything delivered to the application as acknowledged, in no more ranges than fit one frame. */
    public void acknowledgeDelivered() {
        int passedOver = 0;
        for (ClientConsumer consumer : active) {
            if (consumer.deliveries().hasUnacknowledged()
                    && consumer.deliveries().isReordered()) {
                // Each prefetched delivery that was overtaken may split a range.
                passedOver += consumer.deliveries().prefetchedCount();
            }
        }
        boolean isTooMuch = passedOver + list.size() > Protocol.MAX_GROUP_COUNT;
        for (ClientConsumer consumer : active) {
            ConsumerDeliveryTracker deliveries = consumer.deliveries();
            deliveries.setListedAsActive(false);
            if (deliveries.hasUnacknowledged()) {
                if (isTooMuch && deliveries.isReordered()) {
                    releasePrefetched(consumer);
                }
                boolean isMarked = deliveries.hasUnsentAcknowledgement();
                deliveries.acknowledgeDelivered();
                if (!isMarked) {
                    marked.add(consumer);
                }
            }
        }
        active.clear();
    }

    /** Writes {@code Release} for a consumer's prefetched deliveries. {@link PrefetchReturner} also ends its credit. */
    void releasePrefetched(ClientConsumer consumer) {
        ConsumerDeliveryTracker deliveries = consumer.deliveries();
        DeliveryIdRanges ranges = deliveries.prefetchedRanges();
        if (!ranges.isEmpty()) {
            writer.write(SessionRequestEncoder.release(consumer.number(), ranges));
            deliveries.firstPrefetched(deliveries.prefetchedCount()).forEach(consumer.prefetch()::use);
            deliveries.dropPrefetched();
        }
    }

    /** Returns the unsent acknowledgement ranges and marks them as sent. */
    public List<AckRange> sendAcknowledgements() {
        List<AckRange> ranges = new ArrayList<>(marked.size());
        for (ClientConsumer consumer = marked.poll(); consumer != null; consumer = marked.poll()) {
            ClientConsumer owner = consumer;
            consumer.deliveries().sendAcknowledgements((from, to) -> ranges.add(new AckRange(owner, from, to)));
        }
        return ranges;
    }

    /** For each consumer, the range up to the highest id delivered to the application. */
    List<AckRange> deliveredRanges() {
        List<AckRange> ranges = new ArrayList<>(list.size());
        // The ended parts of an XA branch can keep more consumers than a frame holds. The broker needs none of those.
        boolean isTooMuch = list.size() > Protocol.MAX_GROUP_COUNT;
        for (ClientConsumer consumer : list) {
            if (!isTooMuch || consumer.isLoaded() || !closed.contains(consumer)) {
                ranges.add(new AckRange(consumer, 1, consumer.deliveries().deliveredTo()));
            }
        }
        return ranges;
    }
}
