package io.epona.jms.admin;

import io.epona.jms.request.BulkRequest;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The messages of a queue that wait for a delivery delay or a redelivery delay. Thread-safe, like {@link EponaAdmin}.
 */
public final class DelayedMessages {
    private static final long CANCELLED = -1;

    private final ShardFanOut shards;
    private final MergedListings listings;
    private final BulkOperations bulk;
    private final String queue;

    DelayedMessages(ShardFanOut shards, MergedListings listings, String queue) {
        this.shards = shards;
        this.listings = listings;
        this.bulk = new BulkOperations(shards);
        this.queue = queue;
    }

    /**
     * Passes a row for each message to the consumer, with {@code messageId}, {@code dueMs}, {@code deliveries} and the
     * other columns that the manual lists.
     */
    public void forEach(Consumer<Map<String, Object>> consumer) throws JMSException {
        listings.report(ReportType.DELAYED_MESSAGES.name(), "queue://" + queue, consumer);
    }

    /**
     * Changes the delivery time of messages.
     *
     * @param selector a message selector, such as {@code JMSMessageID = 'ID:...'}; empty for all
     * @param due the new delivery time; null to deliver now
     * @param limit the maximum number of messages
     * @param progress periodically receives the number rescheduled so far
     */
    public MessagesHandled reschedule(String selector, Instant due, long limit, LongConsumer progress)
            throws JMSException {
        return reschedule(selector, due == null ? 0 : Math.max(1, due.toEpochMilli()), limit, progress);
    }

    /** Removes delayed messages; the parameters are those of {@link #reschedule}. */
    public MessagesHandled cancel(String selector, long limit, LongConsumer progress) throws JMSException {
        return reschedule(selector, CANCELLED, limit, progress);
    }

    private MessagesHandled reschedule(String selector, long dueMs, long limit, LongConsumer progress)
            throws JMSException {
        BulkRequest request = MessageRequests.reschedule(queue, selector, dueMs);
        // A message whose new time has passed is no longer delayed, so a repeated step would find others.
        BooleanSupplier isStillDelayed = () -> dueMs > Clock.systemUTC().millis();
        return bulk.run(
                request.routing(), selected -> List.of(request), new BulkProgress(limit, isStillDelayed, progress));
    }
}
