package io.epona.tools.site;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.transfer.QueueReference;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** Lists the messages that the new primary started with and the old one no longer has, by queue and in order. Single use. */
final class RedeliveryList {
    private final StateAtMark promoted;
    private final LossReport.Output output;
    private long count;
    private long unreadableCount;

    private record Line(
            @Inline QueueReference.Columns queue,
            long number,
            @Column(omit = IF_NULL) String messageId,
            @Column(omit = IF_NULL) String correlationId)
            implements Row {}

    RedeliveryList(StateAtMark promoted, LossReport.Output output) {
        this.promoted = promoted;
        this.output = output;
    }

    void write(Map<Integer, MessageQueue> atEnd, IntFunction<QueueReference.Columns> names) throws IOException {
        for (int queue : promoted.queueNumbers().distinct().sorted().toList()) {
            write(merge(queue), atEnd.get(queue), names.apply(queue));
        }
    }

    /** That iterator merges any queues by message number. */
    private LargeTransactionIterator merge(int queue) {
        return new LargeTransactionIterator(promoted.parts(queue)
                .map(part -> new LargeTransaction.DestinationSends(0, queue, null, part))
                .toList());
    }

    private void write(LargeTransactionIterator entries, MessageQueue atEnd, QueueReference.Columns name)
            throws IOException {
        while (entries.next()) {
            long number = entries.chunk().number(entries.index());
            if (!entries.chunk().isGone(entries.index()) && !StateAtMark.holds(atEnd, number)) {
                Optional<ExportedMessage.Headers> headers = promoted.head(
                                number, entries.chunk().position(entries.index()))
                        .map(ExportedMessage::headers);
                count++;
                unreadableCount += headers.isEmpty() ? 1 : 0;
                output.write(
                        LossReport.REDELIVERED,
                        new Line(
                                name,
                                number,
                                headers.map(ExportedMessage.Headers::messageId).orElse(null),
                                headers.map(ExportedMessage.Headers::correlationId)
                                        .orElse(null)));
            }
        }
    }

    long count() {
        return count;
    }

    long unreadableCount() {
        return unreadableCount;
    }
}
