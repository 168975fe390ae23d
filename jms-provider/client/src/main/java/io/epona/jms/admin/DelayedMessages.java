package io.epona.jms.admin;

import io.epona.jms.link.Administration;
import jakarta.jms.JMSException;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The messages of a queue that wait for their time: because their senders have delayed them, or for their next delivery. Any
 * thread, as {@link EponaAdmin}.
 */
public final class DelayedMessages {
    private static final long CANCELLED = -1;

    private final EponaAdmin admin;
    private final Administration administration;
    private final String queue;

    DelayedMessages(EponaAdmin admin, Administration administration, String queue) {
        this.admin = admin;
        this.administration = administration;
        this.queue = queue;
    }

    /** Shows each with {@code messageId}, {@code dueMs}, {@code deliveries} and what else the manual names. */
    public void forEach(Consumer<Map<String, Object>> consumer) throws JMSException {
        admin.forEachRow("delayedMessages", "queue://" + queue, consumer);
    }

    /**
     * Has messages wait until another time.
     *
     * @param selector which ones, such as {@code JMSMessageID = 'ID:...'}; empty for all
     * @param due null for no longer
     * @param limit of messages
     * @param progress is told now and then how many were moved so far
     */
    public MessagesHandled reschedule(String selector, Instant due, long limit, LongConsumer progress)
            throws JMSException {
        return handle(selector, due == null ? 0 : Math.max(1, due.toEpochMilli()), limit, progress);
    }

    /** Removes messages; as {@link #reschedule}. */
    public MessagesHandled cancel(String selector, long limit, LongConsumer progress) throws JMSException {
        return handle(selector, CANCELLED, limit, progress);
    }

    private MessagesHandled handle(String selector, long dueMs, long limit, LongConsumer progress) throws JMSException {
        Administration.Selection selection = new Administration.Selection(queue, selector);
        return AdminPaging.handle(
                (place, count) -> administration.reschedule(selection, dueMs, place, count), limit, progress);
    }
}
