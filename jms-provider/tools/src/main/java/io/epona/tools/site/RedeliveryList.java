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
import java.util.stream.IntStream;

/** Lists the messages that the new primary started with and the old one no longer has, by queue and in order. Single use. */
final class RedeliveryList {
    private final PromotedState promoted;
    private final LossReport.Output output;
    private long count;
    private long unidentifiedCount;

    private record Line(
            @Inline QueueReference.Columns queue,
            long number,
            @Column(omit = IF_NULL) String messageId,
            @Column(omit = IF_NULL) String correlationId)
            implements Row {}

    RedeliveryList(PromotedState promoted, LossReport.Output output) {
        this.promoted = promoted;
        this.output = output;
    }

    void write(Map<Integer, MessageQueue> atEnd, IntFunction<QueueReference.Columns> names) throws IOException {
        for (int queue : promoted.sources().stream()
                .flatMap(StateAtMark::queueNumbers)
                .distinct()
                .sorted()
                .toList()) {
            write(merge(queue), atEnd.get(queue), names.apply(queue));
        }
    }

    /** That iterator merges any queues by message number. */
    private LargeTransactionIterator merge(int queue) {
        return new LargeTransactionIterator(IntStream.range(
                        0, promoted.sources().size())
                .boxed()
                .flatMap(source -> promoted.sources()
                        .get(source)
                        .parts(queue)
                        .map(part -> new LargeTransaction.DestinationSends(source, queue, null, part)))
                .toList());
    }

    private void write(LargeTransactionIterator entries, MessageQueue atEnd, QueueReference.Columns name)
            throws IOException {
        boolean hasNext = step(entries);
        while (hasNext) {
            long number = entries.chunk().number(entries.index());
            boolean isRemoved = !StateAtMark.holds(atEnd, number);
            Optional<ExportedMessage.Headers> headers = Optional.empty();
            do {
                if (isRemoved && headers.isEmpty()) {
                    headers = promoted.sources()
                            .get(entries.sends().ordinal())
                            .head(number, entries.chunk().position(entries.index()))
                            .map(ExportedMessage::headers);
                }
                hasNext = step(entries);
            } while (hasNext && entries.chunk().number(entries.index()) == number);
            if (isRemoved) {
                count++;
                unidentifiedCount += headers.isEmpty() ? 1 : 0;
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

    private static boolean step(LargeTransactionIterator entries) {
        while (entries.next()) {
            if (!entries.chunk().isGone(entries.index())) {
                return true;
            }
        }
        return false;
    }

    long count() {
        return count;
    }

    /** Those that are known only by their number. */
    long unidentifiedCount() {
        return unidentifiedCount;
    }
}
