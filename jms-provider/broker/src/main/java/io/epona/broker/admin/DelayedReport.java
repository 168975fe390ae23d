package io.epona.broker.admin;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.Destinations;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueWalk;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import java.util.List;

/** Reports the delayed messages of one queue, in the order in which they would be delivered without their delay. */
final class DelayedReport implements Report {
    private static final List<String> COLUMNS =
            List.of("messageId", "dueMs", "timestampMs", "deliveries", "priority", "bytes", "type", "correlationId");
    /** A cursor is the count of finished priorities followed by a message number of this many bits. */
    private static final int NUMBER_BITS = 56;

    private final Destinations destinations;
    private final Deliveries deliveries;
    private final EncodedMessage encoded = new EncodedMessage();

    DelayedReport(Destinations destinations, Deliveries deliveries) {
        this.destinations = destinations;
        this.deliveries = deliveries;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) throws RefusedException {
        Scope scope;
        try {
            scope = Scope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
        MessageQueue queue = scope.kind() == Scope.Kind.QUEUE ? destinations.findQueue(scope.name()) : null;
        if (queue == null || !sheet.viewer().mayReadMessages(scope)) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + about);
        }
        int top = MessageQueue.PRIORITIES - 1;
        long number = after & (1L << NUMBER_BITS) - 1;
        QueueWalk walk = new QueueWalk(queue, Long.MAX_VALUE, top - (int) (after >>> NUMBER_BITS), number);
        ScanBudget budget = new ScanBudget();
        budget.refill(1);
        while (!sheet.isFull() && queue.delayedCount() > 0 && walk.next(budget)) {
            if (walk.chunk().dueMs(walk.index()) != 0) {
                add(sheet, walk.chunk(), walk.index());
            }
        }
        if (!walk.isAtEnd() && queue.delayedCount() > 0) {
            sheet.goOnBehind((long) (top - walk.priority()) << NUMBER_BITS | walk.number());
        }
    }

    private void add(Sheet sheet, EntryChunk chunk, int index) {
        StoredMessage message = deliveries.stored(chunk, index);
        encoded.wrap(message.buffer(), message.offset(), message.length());
        sheet.add(
                encoded.text(Part.MESSAGE_ID),
                chunk.dueMs(index),
                encoded.timestampMs(),
                (long) chunk.deliveryCount(index),
                (long) encoded.priority(),
                (long) chunk.length(index),
                encoded.text(Part.TYPE),
                encoded.isCorrelationIdBytes() ? "" : encoded.text(Part.CORRELATION_ID));
    }
}
