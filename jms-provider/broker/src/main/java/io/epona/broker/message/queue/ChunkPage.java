package io.epona.broker.message.queue;

import io.epona.broker.message.page.PageFile;

/** The copy of a chunk's entries in the page file. It is freed when the chunk next changes. */
final class ChunkPage {
    private final PageFile.Page address;
    private final ChunkSummary summary;
    private final boolean isExact;
    private final boolean hasReady;
    private final boolean hasInFlight;
    /** Null if there is nothing to do. */
    private Runnable deferred;

    private boolean isReleaseDeferred;

    /** @param isExact see {@link PackedEntries#isExact} */
    ChunkPage(PageFile.Page address, ChunkSummary summary, boolean isExact, int inFlightCount) {
        this.address = address;
        this.summary = summary;
        this.isExact = isExact;
        this.hasReady = summary.count() > summary.deadlines().delayedCount() + inFlightCount;
        this.hasInFlight = inFlightCount > 0;
    }

    PageFile.Page address() {
        return address;
    }

    ChunkSummary summary() {
        return summary;
    }

    boolean isExact() {
        return isExact;
    }

    boolean hasInFlight() {
        return hasInFlight;
    }

    /** Whether dispatch has a reason to read the page. */
    boolean mayHaveReady() {
        return hasReady || isReleaseDeferred;
    }

    /** Whether no message is ready or in flight. */
    boolean isAllDelayed() {
        return summary.deadlines().delayedCount() == summary.count() && !isReleaseDeferred;
    }

    /** Like {@link #defer}, for a task that makes delayed messages ready. */
    void deferRelease(Runnable release) {
        isReleaseDeferred = true;
        defer(release);
    }

    /** See {@link QueueEntryChunk#deferUntilPagedIn}. */
    void defer(Runnable task) {
        Runnable earlier = deferred;
        deferred = earlier == null
                ? task
                : () -> {
                    earlier.run();
                    task.run();
                };
    }

    void runDeferred() {
        Runnable task = deferred;
        deferred = null;
        if (task != null) {
            task.run();
        }
    }
}
