package io.epona.perf.jmh;

import io.epona.broker.message.queue.ConsumerDeliverySender;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueDispatchTurn;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Benchmarks the index work for one message: enqueue, delivery and acknowledgement. {@code -prof gc} shows that this
 * allocates almost nothing.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class DispatchJmh {
    private static final int BATCH = 256;
    private static final int LENGTH = 1024;
    private static final int PRIORITY = 4;
    private static final long EVERYTHING = Long.MAX_VALUE;
    private static final int TRAITS = QueueEntryAttributes.of(1, false, 0);

    /** Number of round-robin consumers. */
    @Param({"1", "64"})
    private int consumers;

    /** Number of messages in the index behind the delivered ones. */
    @Param({"0", "1000000"})
    private int backlog;

    private final List<QueueConsumer> takers = new ArrayList<>();
    private MessageQueue queue;
    private long number;
    private long handedOut;

    /** Creates an index with consumers and a backlog. */
    @Setup
    public void prepare() {
        queue = new MessageQueue(1, "orders", true, _ -> {});
        for (int i = 0; i < consumers; i++) {
            QueueConsumer taker = new QueueConsumer(queue, new ConsumerDeliverySender() {
                @Override
                public boolean isWritable() {
                    return true;
                }

                @Override
                public void deliver(long firstId, QueueEntryChunk chunk, int from, int count) {
                    handedOut += count;
                }
            });
            takers.add(taker);
            queue.attach(taker);
            taker.activate();
        }
        add(backlog);
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            number++;
            queue.add(number, number * LENGTH, LENGTH, PRIORITY, 0, 0, TRAITS);
        }
    }

    /** Enqueues one batch of messages and dequeues another. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long handOut() {
        add(BATCH);
        for (QueueConsumer taker : takers) {
            taker.addCredit(BATCH, BATCH * LENGTH);
        }
        queue.dispatch(new QueueDispatchTurn().begin(EVERYTHING, 0, BATCH, 1, queue::remove));
        for (QueueConsumer taker : takers) {
            taker.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, queue::remove);
        }
        return handedOut;
    }
}
