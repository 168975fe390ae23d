package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.report.DelayedMessageRow;

/** Reports the delayed messages of one queue, in the order in which they would be delivered without their delay. */
final class DelayedMessageReport implements Report<DelayedMessageRow> {
    /** A cursor is the count of finished priorities followed by a message number of this many bits. */
    private static final int NUMBER_BITS = MessageNumbers.BITS;

    private static final int TOP = MessageQueue.PRIORITIES - 1;

    private final DestinationRegistry destinations;
    private final QueuedMessageReader reader;
    private final EncodedMessage encoded = new EncodedMessage();

    DelayedMessageReport(DestinationRegistry destinations, QueuedMessageReader reader) {
        this.destinations = destinations;
        this.reader = reader;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<DelayedMessageRow> page, String about, long after)
            throws RequestRejectedException {
        PermissionScope scope;
        try {
            scope = PermissionScope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
        MessageQueue queue = scope.kind() == PermissionScope.Kind.QUEUE ? destinations.findQueue(scope.name()) : null;
        if (queue == null || !page.authorizer().mayReadMessages(scope)) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + about);
        }
        long number = after & (1L << NUMBER_BITS) - 1;
        QueueIterator iterator = new QueueIterator(queue, Long.MAX_VALUE, TOP - (int) (after >>> NUMBER_BITS), number);
        QueueScanBudget budget = new QueueScanBudget();
        budget.refill(1);
        scan(page, queue, iterator, budget);
    }

    private void scan(
            ReportPageBuilder<DelayedMessageRow> page,
            MessageQueue queue,
            QueueIterator iterator,
            QueueScanBudget budget) {
        budget.endScan();
        while (!page.isFull() && queue.delayedCount() > 0 && iterator.next(budget)) {
            boolean isDelayed = iterator.chunk().dueMs(iterator.index()) != 0;
            if (isDelayed && reader.fetch(iterator.chunk(), iterator.index(), page.room() - 1)) {
                add(page, iterator.chunk(), iterator.index());
            } else if (isDelayed) {
                iterator.awaitRead(budget);
            }
        }
        if (budget.isAwaitingRead()) {
            page.continueAfterRead(() -> scan(page, queue, iterator, budget));
        } else if (!iterator.isAtEnd() && queue.delayedCount() > 0) {
            page.continueAfter((long) (TOP - iterator.priority()) << NUMBER_BITS | iterator.number());
        }
    }

    private void add(ReportPageBuilder<DelayedMessageRow> page, QueueEntryChunk chunk, int index) {
        StoredMessage message = reader.stored(chunk, index);
        encoded.wrap(message.buffer(), message.offset(), message.length());
        page.add(new DelayedMessageRow(
                encoded.text(MessagePart.MESSAGE_ID),
                chunk.dueMs(index),
                encoded.timestampMs(),
                chunk.deliveryCount(index),
                encoded.priority(),
                chunk.length(index),
                encoded.text(MessagePart.TYPE),
                encoded.correlationIdText()));
    }
}
