package io.epona.journal.segment;

import io.epona.journal.disk.Disk;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.timing.Scheduling;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * The fsyncs that the writer has delegated to the {@code SegmentPipeline} thread: finished segments, and the header of
 * the newest segment.
 *
 * <p>The writer adds and awaits them; the pipeline thread runs {@link #syncHeader} and {@link #syncOldest}.
 */
public final class BackgroundSyncs {
    /** How many finished segments may await their fsync. More would delay the next fsync that a client waits for. */
    private static final int RETIRING_LIMIT = 2;

    private final Disk disk;
    private final Scheduling scheduling;
    private final Runnable poll;
    /** Finished segments that are not synced, oldest first. */
    private final ConcurrentLinkedDeque<Retired> retiring = new ConcurrentLinkedDeque<>();

    private volatile Settling settling = Settling.NONE;

    /** The pending fsync of the newest segment's header. */
    private record Settling(DiskFile file, CompletableFuture<Void> done) {
        private static final Settling NONE = new Settling(null, CompletableFuture.completedFuture(null));
    }

    private record Retired(DiskFile file, long endPosition, long groupsPosition, CompletableFuture<Void> done) {}

    /** Receives the positions up to which a finished segment was synced. */
    @FunctionalInterface
    public interface SyncListener {
        void accept(long endPosition, long groupsPosition);
    }

    /** @param poll runs one step of the pipeline if it has no thread */
    public BackgroundSyncs(Disk disk, Scheduling scheduling, Runnable poll) {
        this.disk = disk;
        this.scheduling = scheduling;
        this.poll = poll;
    }

    public void addHeader(DiskFile file) {
        settling = new Settling(file, new CompletableFuture<>());
    }

    /** Blocks while too many segments await their fsync. Closes the file if the wait fails. */
    public void addFinished(DiskFile file, long endPosition, long groupsPosition) throws IOException {
        try {
            while (retiring.size() >= RETIRING_LIMIT) {
                awaitOldest();
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        retiring.add(new Retired(file, endPosition, groupsPosition, new CompletableFuture<>()));
    }

    public void syncHeader(Runnable onSynced, Consumer<IOException> onFailure) {
        Settling current = settling;
        if (current.done.isDone()) {
            return;
        }
        try {
            current.file.force();
            current.done.complete(null);
            onSynced.run();
        } catch (IOException e) {
            // A failed fsync is never retried: the next request for an fsync or a segment fails.
            current.done.completeExceptionally(e);
            onFailure.accept(e);
        }
    }

    public void syncOldest(SyncListener onSynced) {
        Retired retired = retiring.peek();
        if (retired == null || retired.done.isDone()) {
            // The fsync has failed, and so has the journal: it is never retried.
            return;
        }
        try {
            retired.file.force();
            retired.file.close();
            onSynced.accept(retired.endPosition, retired.groupsPosition);
            retiring.remove();
            retired.done.complete(null);
        } catch (IOException e) {
            // The segment stays at the head of the queue, so that no later one counts as synced.
            retired.done.completeExceptionally(e);
        }
    }

    /** Fails all pending fsyncs, because the writer may be waiting for them. */
    public void failAll() {
        IOException ended = new IOException("pipeline has ended");
        retiring.forEach(retired -> retired.done.completeExceptionally(ended));
        settling.done.completeExceptionally(ended);
    }

    public boolean isPending() {
        return !retiring.isEmpty() || !settling.done.isDone();
    }

    public void awaitAll() throws IOException {
        while (!retiring.isEmpty()) {
            awaitOldest();
        }
        await(settling.done);
    }

    private void awaitOldest() throws IOException {
        Retired oldest = retiring.peek();
        if (oldest != null) {
            await(oldest.done);
        }
    }

    private void await(CompletableFuture<Void> done) throws IOException {
        while (!scheduling.isThreaded() && !done.isDone()) {
            poll.run();
        }
        try {
            done.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot sync a segment: directory=" + disk, e.getCause());
        } catch (InterruptedException e) {
            throw new IOException("interrupted while waiting for a segment's fsync: directory=" + disk, e);
        }
    }
}
