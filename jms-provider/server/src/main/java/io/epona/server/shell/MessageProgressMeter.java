package io.epona.server.shell;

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
    private boolean showsRunningCount = true;

    /** @param verb the first word of each line, such as {@code sent} */
    public MessageProgressMeter(PrintWriter err, String verb) {
        this(err, verb, Terminals.isStandardError());
    }

    MessageProgressMeter(PrintWriter err, String verb, boolean isTerminal) {
        this.isTerminal = isTerminal;
        this.err = err;
        this.verb = verb;
    }

    /** Prints only the total, for a command whose other output appears on the same screen. */
    public synchronized void hideRunningCount() {
        showsRunningCount = false;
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

    /** Shows the total and the rate, once. */
    public synchronized void finish() {
        if (!isFinished) {
            cancel();
            // The idle time after the last message is excluded from the rate.
            err.println(line(lastNs));
            err.flush();
        }
    }

    /** Ends the running count without showing a total. */
    public synchronized void cancel() {
        isFinished = true;
        ticker.shutdownNow();
        err.print(isTerminal && showsRunningCount ? CLEAR_LINE : "");
        err.flush();
    }

    synchronized void show() {
        if (!isFinished && showsRunningCount) {
            String line = line(System.nanoTime()) + ", still running";
            if (isTerminal) {
                err.print(CLEAR_LINE + line);
            } else {
                err.println(line);
            }
            err.flush();
        }
    }

    private String line(long nowNs) {
        long messages = count();
        double seconds = Math.max(1, nowNs - startNs) / 1e9;
        // Scripts match the plural.
        String noun = isTerminal && messages == 1 ? "message" : "messages";
        return String.format(
                Locale.ROOT, "%s %,d %s in %.2f s, %,.0f/s", verb, messages, noun, seconds, messages / seconds);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "epona-progress");
        thread.setDaemon(true);
        return thread;
    }
}
