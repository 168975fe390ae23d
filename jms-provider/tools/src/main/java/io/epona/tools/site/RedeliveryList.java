package io.epona.tools.site;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.protocol.BranchXid;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.transfer.QueueReference;
import java.io.IOException;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Lists the messages that the new primary started with and the old one no longer has, by queue and in order. Single
 * use.
 */
final class RedeliveryList {
    private final StateAtMark promoted;
    private final LossReport.Output output;
    private final BranchFiles branches;
    private final MovedMessages moved;
    private final IntFunction<QueueReference.Columns> names;
    private long count;
    private long countInBranches;
    private long unreadableCount;

    private record Line(
            @Inline QueueReference.Columns queue,
            long number,
            @Column(omit = IF_NULL) String messageId,
            @Column(omit = IF_NULL) String correlationId)
            implements Row {}

    RedeliveryList(
            StateAtMark promoted,
            BranchFiles branches,
            MovedMessages moved,
            IntFunction<QueueReference.Columns> names,
            LossReport.Output output) {
        this.promoted = promoted;
        this.branches = branches;
        this.moved = moved;
        this.names = names;
        this.output = output;
    }

    void write() throws IOException {
        for (int queue : promoted.queueNumbers().distinct().sorted().toList()) {
            write(queue);
        }
    }

    /**
     * Iterates over the recovered and inferred messages of a queue by number. It borrows the iterator of large
     * transactions, which can merge any queues.
     */
    private LargeTransactionIterator merge(int queue) {
        return new LargeTransactionIterator(promoted.parts(queue)
                .map(part -> new LargeTransaction.DestinationSends(0, queue, null, part))
                .toList());
    }

    private void write(int queue) throws IOException {
        LargeTransactionIterator entries = merge(queue);
        while (entries.next()) {
            long number = entries.chunk().number(entries.index());
            Optional<BranchXid> consumer = branches.consumerOf(queue, number);
            if (!entries.chunk().isGone(entries.index()) && (consumer.isPresent() || moved.isConsumed(queue, number))) {
                writeLine(
                        consumer,
                        queue,
                        number,
                        promoted.head(number, entries.chunk().position(entries.index())));
            }
        }
    }

    /**
     * @param consumer the undecided branch that has consumed the message
     * @param message empty if it is damaged
     */
    void writeLine(Optional<BranchXid> consumer, int queue, long number, Optional<ExportedMessage> message)
            throws IOException {
        Optional<ExportedMessage.Headers> headers = message.map(ExportedMessage::headers);
        count += consumer.isEmpty() ? 1 : 0;
        countInBranches += consumer.isPresent() ? 1 : 0;
        unreadableCount += headers.isEmpty() ? 1 : 0;
        output.write(
                consumer.map(branches::redeliveredInput).orElse(LossReport.REDELIVERED),
                new Line(
                        names.apply(queue),
                        number,
                        headers.map(ExportedMessage.Headers::messageId).orElse(null),
                        headers.map(ExportedMessage.Headers::correlationId).orElse(null)));
    }

    long countInBranches() {
        return countInBranches;
    }

    long count() {
        return count;
    }

    long unreadableCount() {
        return unreadableCount;
    }
}
