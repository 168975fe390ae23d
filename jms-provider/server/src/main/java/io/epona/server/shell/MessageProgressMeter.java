package io.epona.server.shell;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts messages, and prints the count on standard error every second, and the total and rate at the end. Thread-safe.
 */
public final class MessageProgressMeter {
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final PrintWriter err;
    private final String verb;
    private final boolean isTerminal;
    private final LongAdder count = new LongAdder();
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(MessageProgressMeter::newThread);
    private volatile long startNs = System.nanoTime();
    private volatile long lastNs = startNs;
    private boolean isFinished;

    /** Whether the terminal's last line has the count. */
    private boolean isShown;

    /** Whether the terminal's last line has other output, which the count must not erase. */
    private boolean isLineOpen;

    /** @param verb the first word of each line, such as {@code sent} */
    public MessageProgressMeter(PrintWriter err, String verb) {
        this(err, verb, Terminals.isStandardError());
    }

    MessageProgressMeter(PrintWriter err, String verb, boolean isTerminal) {
        this.isTerminal = isTerminal;
        this.err = err;
        this.verb = verb;
    }

    /** Starts the clock, so that setup time such as connecting is excluded from the rate. */
    public void start() {
        startNs = System.nanoTime();
        lastNs = startNs;
        ticker.scheduleAtFixedRate(this::show, 1, 1, TimeUnit.SECONDS);
    }

    public void add(long messages) {
        count.add(messages);
        lastNs = System.nanoTime();
    }

    public long count() {
        return count.sum();
    }

    /** Wraps a stream to the same terminal. Its output would otherwise follow the count on its line, and leave that on the screen. */
    public OutputStream sharingTerminalWith(OutputStream terminal) {
        return new FilterOutputStream(terminal) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                writeInPlaceOfCount(out, bytes, offset, length);
            }
        };
    }

    private synchronized void writeInPlaceOfCount(OutputStream out, byte[] bytes, int offset, int length)
            throws IOException {
        if (isShown) {
            isShown = false;
            err.print(CLEAR_LINE);
            err.flush();
        }
        out.write(bytes, offset, length);
        out.flush();
        isLineOpen = length == 0 ? isLineOpen : bytes[offset + length - 1] != '\n';
    }

    /** Shows the total and the rate, once. */
    public synchronized void finish() {
        if (!isFinished) {
            isFinished = true;
            isShown = false;
            ticker.shutdownNow();
            // The idle time after the last message is excluded from the rate.
            err.print(isTerminal ? CLEAR_LINE : "");
            err.println(line(lastNs));
            err.flush();
        }
    }

    synchronized void show() {
        if (!isFinished && !isLineOpen) {
            if (isTerminal) {
                isShown = true;
                err.print(CLEAR_LINE + line(System.nanoTime()));
            } else {
                err.println(line(System.nanoTime()));
            }
            err.flush();
        }
    }

    private String line(long nowNs) {
        long messages = count();
        double seconds = Math.max(1, nowNs - startNs) / 1e9;
        return String.format(
                Locale.ROOT, "%s %,d messages in %.2f s, %,.0f/s", verb, messages, seconds, messages / seconds);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "epona-progress");
        thread.setDaemon(true);
        return thread;
    }
}
