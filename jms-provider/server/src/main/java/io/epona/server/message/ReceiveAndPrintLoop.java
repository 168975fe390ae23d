package io.epona.server.message;

import io.epona.logging.InertText;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.text.Utf8;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.TextMessage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The loop of {@code epona receive}: prints messages, and acknowledges each batch once it is written and, in a file,
 * synced. A batch ends when it is full or no message is immediately available. Single use; {@link #stop} may be called
 * from any thread.
 */
final class ReceiveAndPrintLoop {
    private static final int BATCH_LIMIT = 1_000;
    /** How often an idle loop checks for a stop request. */
    private static final long POLL_MS = 100;

    private static final long STOP_LIMIT_MS = 2_000;

    private final OutputStream out;
    private final StandardStreams streams;
    private final boolean isTerminal;
    private final boolean isJson;
    private final MessageProgressMeter progress;
    private final long countLimit;
    private final long timeoutMs;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStopped;
    private long count;
    private int unacknowledgedCount;
    private Message last;

    /**
     * @param isJson whether to print the headers and properties of every message, too
     * @param countLimit the number of messages after which the loop ends
     * @param timeoutMs the idle time after which the loop ends
     */
    ReceiveAndPrintLoop(
            StandardStreams streams, boolean isJson, MessageProgressMeter progress, long countLimit, long timeoutMs) {
        this.streams = streams;
        this.isTerminal = streams.isOutTerminal();
        this.isJson = isJson;
        this.out = new BufferedOutputStream(streams.out(), 1 << 16);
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
        } catch (InterruptedException _) {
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
        String line = lineOf(message);
        try {
            out.write((isTerminal ? inertLines(line) : line).getBytes(StandardCharsets.UTF_8));
            out.write('\n');
        } catch (IOException e) {
            throw outputClosed(e);
        }
        last = message;
        unacknowledgedCount++;
        count++;
    }

    /** The body alone, unless there is none, or UTF-8 cannot encode it because it has an unpaired surrogate. */
    private String lineOf(Message message) throws JMSException {
        if (!isJson) {
            String body = message instanceof TextMessage text ? text.getText() : MessageDisplayFields.body(message);
            boolean hasBody = message instanceof TextMessage ? body != null : !body.isEmpty();
            if (hasBody && Utf8.isWellFormed(body)) {
                return body;
            }
        }
        return JsonWriter.of(BrowsedMessagePrinter.rowOf(message));
    }

    private static String inertLines(String body) {
        return Arrays.stream(body.split("\r?\n", -1)).map(InertText::escape).collect(Collectors.joining("\n"));
    }

    private void acknowledge() throws JMSException, CommandFailedException {
        if (unacknowledgedCount > 0) {
            try {
                out.flush();
                streams.syncOut();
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
