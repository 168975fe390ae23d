package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FreshQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The consumers of a session, with closed ones as long as the broker has to be told about what they have shown. Guarded by
 * the session's lock.
 */
public final class Consumers {
    private final Set<ClientConsumer> list = new LinkedHashSet<>();
    /** Those with acknowledgements to send: a session may have thousands of consumers, and few of them any. */
    private final FreshQueue<ClientConsumer> marked = new FreshQueue<>();

    private final WaitingTable waiting = new WaitingTable();
    private final GroupFence fence = new GroupFence();
    private final FrameWriter writer;

    public Consumers(FrameWriter writer) {
        this.writer = writer;
    }

    /** Where the deliveries lie that they have not shown. */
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

    /** A copy, in order of opening, so a durable subscription that changed hands is opened by the older one first. */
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

    /** Counts a delivery of a consumer as acknowledged. */
    void acknowledge(ClientConsumer consumer, long deliveryId) {
        Deliveries deliveries = consumer.deliveries();
        boolean isMarked = deliveries.hasUnsentAcknowledgement();
        deliveries.acknowledge(deliveryId);
        if (!isMarked && deliveries.hasUnsentAcknowledgement()) {
            marked.add(consumer);
        }
    }

    /** Counts as acknowledged all that the application has seen, in no more ranges than a frame can name. */
    public void acknowledgeShown() {
        int passedOver = 0;
        for (ClientConsumer consumer : list) {
            if (consumer.deliveries().hasUnacknowledged()
                    && consumer.deliveries().isMixed()) {
                // Ranges end where something waits.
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

    /** What a consumer has not shown is the broker's again, which may give it to others. */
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
     * Gives back what waits of those consumers that have shown later deliveries first. The broker is told next up to which
     * one the application has seen them.
     */
    void giveBackPassedOver() {
        for (ClientConsumer consumer : list) {
            if (consumer.deliveries().isMixed()) {
                giveBackWaiting(consumer);
            }
        }
    }

    /** The ranges that are acknowledged and not sent, which count as sent from now on. */
    public List<AckRange> sendAcknowledgements() {
        List<AckRange> ranges = new ArrayList<>(marked.size());
        for (ClientConsumer consumer = marked.poll(); consumer != null; consumer = marked.poll()) {
            consumer.deliveries().sendAcknowledgements(consumer, ranges);
        }
        return ranges;
    }

    /** Up to where each consumer has shown messages. */
    List<AckRange> shown() {
        List<AckRange> ranges = new ArrayList<>(list.size());
        for (ClientConsumer consumer : list) {
            ranges.add(new AckRange(consumer, 1, consumer.deliveries().shownTo()));
        }
        return ranges;
    }
}
