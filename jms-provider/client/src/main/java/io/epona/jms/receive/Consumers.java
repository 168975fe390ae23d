package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FreshQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The consumers of a session, including closed ones whose deliveries are not yet settled. Guarded by the session lock.
 */
public final class Consumers {
    private final Set<ClientConsumer> list = new LinkedHashSet<>();
    /** The consumers with unsent acknowledgements, which are usually few even among thousands. */
    private final FreshQueue<ClientConsumer> marked = new FreshQueue<>();

    private final WaitingTable waiting = new WaitingTable();
    private final GroupFence fence = new GroupFence();
    private final FrameWriter writer;

    public Consumers(FrameWriter writer) {
        this.writer = writer;
    }

    /** The storage for the consumers' prefetched deliveries. */
    WaitingTable waiting() {
        return waiting;
    }

    public GroupFence fence() {
        return fence;
    }

    void add(ClientConsumer consumer) {
        list.add(consumer);
    }

    void remove(ClientConsumer consumer) {
        list.remove(consumer);
        if (consumer.deliveries().hasUnsentAcknowledgement()) {
            marked.remove(consumer);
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

    public boolean hasUnacknowledged() {
        for (ClientConsumer consumer : list) {
            if (consumer.deliveries().hasUnacknowledged()) {
                return true;
            }
        }
        return false;
    }

    /** Marks a delivery as acknowledged. */
    void acknowledge(ClientConsumer consumer, long deliveryId) {
        Deliveries deliveries = consumer.deliveries();
        boolean isMarked = deliveries.hasUnsentAcknowledgement();
        deliveries.acknowledge(deliveryId);
        if (!isMarked && deliveries.hasUnsentAcknowledgement()) {
            marked.add(consumer);
        }
    }

    /** Marks everything delivered to the application as acknowledged, in no more ranges than fit one frame. */
    public void acknowledgeShown() {
        int passedOver = 0;
        for (ClientConsumer consumer : list) {
            if (consumer.deliveries().hasUnacknowledged()
                    && consumer.deliveries().isMixed()) {
                // Each prefetched delivery that was overtaken may split a range.
                passedOver += consumer.deliveries().waitingCount();
            }
        }
        boolean isTooMuch = passedOver + list.size() > Protocol.MAX_GROUP_COUNT;
        for (ClientConsumer consumer : list) {
            Deliveries deliveries = consumer.deliveries();
            if (deliveries.hasUnacknowledged()) {
                if (isTooMuch && deliveries.isMixed()) {
                    giveBackWaiting(consumer);
                }
                boolean isMarked = deliveries.hasUnsentAcknowledgement();
                deliveries.acknowledgeShown();
                if (!isMarked) {
                    marked.add(consumer);
                }
            }
        }
    }

    /** Returns a consumer's prefetched deliveries to the broker, which may give them to other consumers. */
    void giveBackWaiting(ClientConsumer consumer) {
        Deliveries deliveries = consumer.deliveries();
        IdRanges ranges = deliveries.waitingRanges();
        if (!ranges.isEmpty()) {
            writer.write(Frames.giveBack(consumer.number(), ranges));
            deliveries.firstWaiting(deliveries.waitingCount()).forEach(consumer.prefetch()::use);
            deliveries.dropWaiting();
        }
    }

    /**
     * Returns the prefetched deliveries of consumers that have delivered out of id order, because the broker is told
     * next only the highest id that the application has received.
     */
    void giveBackPassedOver() {
        for (ClientConsumer consumer : list) {
            if (consumer.deliveries().isMixed()) {
                giveBackWaiting(consumer);
            }
        }
    }

    /** Returns the unsent acknowledgement ranges and marks them as sent. */
    public List<AckRange> sendAcknowledgements() {
        List<AckRange> ranges = new ArrayList<>(marked.size());
        for (ClientConsumer consumer = marked.poll(); consumer != null; consumer = marked.poll()) {
            consumer.deliveries().sendAcknowledgements(consumer, ranges);
        }
        return ranges;
    }

    /** For each consumer, the range up to the highest id delivered to the application. */
    List<AckRange> shown() {
        List<AckRange> ranges = new ArrayList<>(list.size());
        for (ClientConsumer consumer : list) {
            ranges.add(new AckRange(consumer, 1, consumer.deliveries().shownTo()));
        }
        return ranges;
    }
}
