package io.epona.perf.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Time-slices several process trees with SIGSTOP and SIGCONT: each runs for one second while the others are suspended,
 * so changes in machine speed affect all equally. The slices of a process that has exited stay idle. Thread-safe;
 * requires POSIX signals.
 */
final class ProcessTimeSlicer implements AutoCloseable {
    private static final long TURN_MS = 1_000;

    private final Thread thread = new Thread(this::run, "perf-turns");
    /** Resumes the suspended processes if this JVM shuts down. */
    private final Thread atExit = new Thread(this::end, "perf-turns-end");

    private final List<ProcessHandle> processes = new ArrayList<>();
    private final int count;
    private boolean over;

    /** @param count the number of processes that will join */
    ProcessTimeSlicer(int count) {
        this.count = count;
        thread.setDaemon(true);
    }

    /** Adds a process. Time slicing starts once all have joined. */
    synchronized void join(ProcessHandle process) {
        processes.add(process);
        if (processes.size() == count) {
            Runtime.getRuntime().addShutdownHook(atExit);
            thread.start();
        }
    }

    private void run() {
        try {
            for (int turn = 0; true; turn++) {
                give(turn % count);
                TimeUnit.MILLISECONDS.sleep(TURN_MS);
            }
        } catch (InterruptedException _) {
            // Closed: stop time slicing.
        } finally {
            end();
        }
    }

    private synchronized void give(int turn) {
        if (over) {
            return;
        }
        for (int i = 0; i < count; i++) {
            if (i != turn) {
                signal("STOP", processes.get(i));
            }
        }
        signal("CONT", processes.get(turn));
    }

    private synchronized void end() {
        over = true;
        processes.forEach(process -> signal("CONT", process));
    }

    private static void signal(String name, ProcessHandle process) {
        String ids = Stream.concat(Stream.of(process), process.descendants())
                .filter(ProcessHandle::isAlive)
                .map(each -> Long.toString(each.pid()))
                .collect(Collectors.joining(" "));
        if (ids.isEmpty()) {
            return;
        }
        try {
            // Ignore the error for a process that has just exited.
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + ids + " 2>/dev/null")
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new IllegalStateException("cannot signal processes: " + e.getMessage(), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops time slicing and resumes all processes. */
    @Override
    public void close() {
        if (thread.isAlive()) {
            Runtime.getRuntime().removeShutdownHook(atExit);
            synchronized (this) {
                // The lock lets a switch in progress finish its signals, so that no SIGSTOP follows the final SIGCONT.
                over = true;
                thread.interrupt();
            }
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
