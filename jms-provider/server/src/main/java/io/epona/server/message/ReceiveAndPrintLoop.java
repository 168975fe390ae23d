package io.epona.server.message;

import io.epona.logging.InertText;
import io.epona.protocol.WaitTimeouts;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The loop of {@code epona receive}: prints messages, and acknowledges each batch after flushing it. A batch ends when
 * it is full or no message is immediately available. Single use; {@link #stop} may be called from any thread.
 */
final class ReceiveAndPrintLoop {
    private static final int BATCH_LIMIT = 100;
    /** How often an idle loop checks for a stop request. */
    private static final long POLL_MS = 100;

    private static final long STOP_LIMIT_MS = 2_000;

    private final OutputStream out;
    private final boolean isTerminal;
    private final MessageProgressMeter progress;
    private final long countLimit;
    private final long timeoutMs;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStopped;
    private long count;
    private int unacknowledgedCount;
    private Message last;

    /**
     * @param isTerminal whether bodies must be made inert; a file or pipe gets them unchanged
     * @param countLimit the number of messages after which the loop ends
     * @param timeoutMs the idle time after which the loop ends
     */
    ReceiveAndPrintLoop(
            OutputStream out, boolean isTerminal, MessageProgressMeter progress, long countLimit, long timeoutMs) {
        this.isTerminal = isTerminal;
        this.out = new BufferedOutputStream(out, 1 << 16);
        this.progress = progress;
        this.countLimit = countLimit;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Receives until the count limit, the idle timeout or a stop request.
     *
     * @throws CommandFailedException if writing to the output fails
     */
    void run(MessageConsumer consumer) throws JMSException, CommandFailedException {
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

    private void receive(MessageConsumer consumer) throws JMSException, CommandFailedException {
        long idleSinceNs = System.nanoTime();
        while (!isStopped && count < countLimit) {
            Message message =
                    unacknowledgedCount > 0 ? consumer.receiveNoWait() : consumer.receive(Math.min(POLL_MS, timeoutMs));
            if (message != null) {
                write(message);
            }
            if (unacknowledgedCount == BATCH_LIMIT || message == null && unacknowledgedCount > 0) {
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

    private void write(Message message) throws JMSException, CommandFailedException {
        String body = MessageDisplayFields.body(message);
        try {
            out.write((isTerminal ? inertLines(body) : body).getBytes(StandardCharsets.UTF_8));
            out.write('\n');
        } catch (IOException e) {
            throw outputClosed(e);
        }
        last = message;
        unacknowledgedCount++;
        count++;
    }

    private static String inertLines(String body) {
        return Arrays.stream(body.split("\r?\n", -1)).map(InertText::escape).collect(Collectors.joining("\n"));
    }

    private void acknowledge() throws JMSException, CommandFailedException {
        if (unacknowledgedCount > 0) {
            try {
                out.flush();
            } catch (IOException e) {
                throw outputClosed(e);
            }
            last.acknowledge();
            progress.add(unacknowledgedCount);
            unacknowledgedCount = 0;
        }
    }

    private CommandFailedException outputClosed(IOException e) {
        return new CommandFailedException(
                CliExitCode.FAILED,
                "cannot write to standard output, the remaining messages stay on the broker: received="
                        + progress.count() + " cause=" + CommandErrorReporter.cause(e),
                e);
    }
}
