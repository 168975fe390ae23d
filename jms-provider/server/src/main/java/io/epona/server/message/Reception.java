package io.epona.server.message;

import io.epona.protocol.WaitTimeouts;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ErrorLine;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Progress;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The loop of {@code epona receive}: prints messages, and acknowledges each batch after flushing it. A batch ends when
 * it is full or no message is immediately available. Single use; {@link #stop} may be called from any thread.
 */
final class Reception {
    private static final int BATCH_LIMIT = 100;
    /** How often an idle loop checks for a stop request. */
    private static final long POLL_MS = 100;

    private static final long STOP_LIMIT_MS = 2_000;

    private final OutputStream out;
    private final Progress progress;
    private final long countLimit;
    private final long timeoutMs;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStopped;
    private long count;
    private int openCount;
    private Message last;

    /**
     * @param countLimit the number of messages after which the loop ends
     * @param timeoutMs the idle time after which the loop ends
     */
    Reception(OutputStream out, Progress progress, long countLimit, long timeoutMs) {
        this.out = new BufferedOutputStream(out, 1 << 16);
        this.progress = progress;
        this.countLimit = countLimit;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Receives until the count limit, the idle timeout or a stop request.
     *
     * @throws CommandException if writing to the output fails
     */
    void run(MessageConsumer consumer) throws JMSException, CommandException {
        progress.start();
        try {
            receive(consumer);
        } finally {
            progress.finish();
            ended.countDown();
        }
    }

    /** Requests a stop, and waits briefly for the loop to acknowledge what it has written. */
    void stop() {
        isStopped = true;
        try {
            if (!ended.await(STOP_LIMIT_MS, TimeUnit.MILLISECONDS)) {
                WaitTimeouts.warn("receiveStop", STOP_LIMIT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void receive(MessageConsumer consumer) throws JMSException, CommandException {
        long idleSinceNs = System.nanoTime();
        while (!isStopped && count < countLimit) {
            Message message = openCount > 0 ? consumer.receiveNoWait() : consumer.receive(Math.min(POLL_MS, timeoutMs));
            if (message != null) {
                write(message);
            }
            if (openCount == BATCH_LIMIT || message == null && openCount > 0) {
                acknowledge();
            }
            if (message != null) {
                idleSinceNs = System.nanoTime();
            } else if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - idleSinceNs) >= timeoutMs) {
                break;
            }
        }
        acknowledge();
    }

    private void write(Message message) throws JMSException, CommandException {
        try {
            out.write(MessageFields.body(message).getBytes(StandardCharsets.UTF_8));
            out.write('\n');
        } catch (IOException e) {
            throw outputClosed(e);
        }
        last = message;
        openCount++;
        count++;
    }

    private void acknowledge() throws JMSException, CommandException {
        if (openCount > 0) {
            try {
                out.flush();
            } catch (IOException e) {
                throw outputClosed(e);
            }
            last.acknowledge();
            progress.add(openCount);
            openCount = 0;
        }
    }

    private CommandException outputClosed(IOException e) {
        return new CommandException(
                ExitCode.FAILED,
                "cannot write to standard output, the remaining messages stay on the broker: received=" + progress.count() + " cause="
                        + ErrorLine.cause(e),
                e);
    }
}
