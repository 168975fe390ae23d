package io.epona.perf.cli;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.BenchmarkPollingConsumer;
import io.epona.perf.driver.MeasurementContext;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A driver without a broker. With the URL {@code corrupt}, it changes the last byte of one message per queue. With
 * {@code pause:SEQUENCE:MS}, it pauses in the send with that sequence number, and with a further
 * {@code :fail}, that send then fails.
 */
public final class InMemoryDriver implements BenchmarkDriver {
    private static final int VICTIM = 7;

    private final boolean corrupts;
    private final String[] script;
    private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();

    public InMemoryDriver(String url) {
        corrupts = url.equals("corrupt");
        script = url.split(":");
    }

    private static void pause(long ms) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    @Override
    public void checkReady() {}

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure) {
        return new BenchmarkDriverProducer() {
            @Override
            public void send(long sequence, byte[] body, int length) {
                if (script[0].equals("pause") && sequence == Long.parseLong(script[1])) {
                    pause(Long.parseLong(script[2]));
                    if (script.length > 3) {
                        throw new IllegalStateException("send timed out");
                    }
                }
                byte[] copy = Arrays.copyOf(body, length);
                if (corrupts && sequence == VICTIM) {
                    copy[length - 1]++;
                }
                queue.add(copy);
            }

            @Override
            public void send(long sequence, byte[] body, int length, SendCompletion completion) {
                send(sequence, body, length);
                completion.onConfirmed();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener) {
        return new BenchmarkPollingConsumer(
                () -> {
                    byte[] body = queue.poll(1, TimeUnit.MILLISECONDS);
                    if (body != null) {
                        listener.onMessage(body, body.length, 0);
                    }
                },
                queue::clear,
                listener);
    }
}
