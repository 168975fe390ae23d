package io.epona.journal.job;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The lasting failures of the background jobs that work on one journal. The journal holds them, because a follower and
 * a standby have no serving broker that could. Any thread.
 */
public final class BackgroundJobs {
    private final LongSupplier nanoTime;
    private final Map<String, String> causes = new ConcurrentSkipListMap<>();

    public BackgroundJobs(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param job its name in the log and in {@link #failures}, where jobs with the same name share one entry */
    public JobRetry newRetry(String job) {
        return new JobRetry(job, nanoTime, causes);
    }

    /** Reports a job that cannot be repeated, such as a thread that has died, for as long as the journal is open. */
    public void onStopped(String job, Throwable failure) {
        causes.put(job, "has stopped, restart the broker: " + JobRetry.describe(failure));
    }

    /** The jobs that keep failing, each with its last cause; empty if there are none. Never blocks. */
    public String failures() {
        return causes.isEmpty()
                ? ""
                : causes.entrySet().stream()
                        .map(each -> each.getKey() + " (" + each.getValue() + ")")
                        .collect(Collectors.joining(", "));
    }
}
