package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.timing.JournalThreading;
import io.epona.journal.timing.VolumeLoad;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * The fsyncs that the writer has delegated to the {@code SegmentFileMaintenanceThread} thread: finished segments, the
 * header of the newest segment, and its records when no client waits for them.
 *
 * <p>The writer adds and awaits them; the pipeline thread runs {@link #syncHeader} and {@link #syncOldest}.
 */
public final class BackgroundSegmentFsyncs {
    /** How many finished segments may await their fsync. More would delay the next fsync that a client waits for. */
    private static final int FINISHED_LIMIT = 2;

    private final StorageDirectory directory;
    private final VolumeLoad load;
    private final JournalThreading threading;
    private final Runnable poll;
    /** The fsyncs of records, in log order. */
    private final ConcurrentLinkedDeque<RecordSync> pending = new ConcurrentLinkedDeque<>();

    private volatile HeaderSync headerSync = HeaderSync.NONE;

    /** The pending fsync of the newest segment's header. */
    private record HeaderSync(DiskFile file, CompletableFuture<Void> done) {
        private static final HeaderSync NONE = new HeaderSync(null, CompletableFuture.completedFuture(null));
    }

    /** @param isLast whether the segment is finished, so that its file is closed afterwards */
    private record RecordSync(
            DiskFile file, long endPosition, long groupsPosition, boolean isLast, CompletableFuture<Void> done) {}

    /** Receives the positions up to which a finished segment was synced. */
    @FunctionalInterface
    public interface SyncListener {
        void accept(long endPosition, long groupsPosition);
    }

    /** @param poll runs one step of the pipeline if it has no thread */
    public BackgroundSegmentFsyncs(
            StorageDirectory directory, VolumeLoad load, JournalThreading threading, Runnable poll) {
        this.directory = directory;
        this.load = load;
        this.threading = threading;
        this.poll = poll;
    }

    public void addHeader(DiskFile file) {
        headerSync = new HeaderSync(file, new CompletableFuture<>());
    }

    /** Blocks while too many segments await their fsync. Closes the file if the wait fails. */
    public void addFinished(DiskFile file, long endPosition, long groupsPosition) throws IOException {
        try {
            while (pending.size() >= FINISHED_LIMIT) {
                awaitOldest();
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        pending.add(new RecordSync(file, endPosition, groupsPosition, true, new CompletableFuture<>()));
    }

    /** Adds an fsync of the newest segment up to a group boundary. */
    public CompletableFuture<Void> addUnfinished(DiskFile file, long position) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        pending.add(new RecordSync(file, position, position, false, done));
        return done;
    }

    public void syncHeader(Runnable onSynced, Consumer<IOException> onFailure) {
        HeaderSync current = headerSync;
        if (current.done.isDone()) {
            return;
        }
        try {
            load.force(current.file);
            current.done.complete(null);
            onSynced.run();
        } catch (IOException e) {
            // A failed fsync is never retried: the next request for an fsync or a segment fails.
            current.done.completeExceptionally(e);
            onFailure.accept(e);
        }
    }

    public void syncOldest(SyncListener onSynced) {
        RecordSync segment = pending.peek();
        if (segment == null || segment.done.isDone()) {
            // The fsync has failed, and so has the journal: it is never retried.
            pending.forEach(each -> each.done.completeExceptionally(new IOException("an earlier fsync has failed")));
            return;
        }
        try {
            if (headerSync.file == segment.file && headerSync.done.isCompletedExceptionally()) {
                // Another fsync of that file would be a retry.
                await(headerSync.done);
            }
            load.force(segment.file);
            if (segment.isLast) {
                segment.file.close();
            }
            onSynced.accept(segment.endPosition, segment.groupsPosition);
            pending.remove();
            segment.done.complete(null);
        } catch (IOException e) {
            // The segment stays at the head of the queue, so that no later one counts as synced.
            pending.forEach(each -> each.done.completeExceptionally(e));
        }
    }

    /** Fails all pending fsyncs, because the writer may be waiting for them. */
    public void failAll() {
        IOException ended = new IOException("pipeline has ended");
        pending.forEach(segment -> segment.done.completeExceptionally(ended));
        headerSync.done.completeExceptionally(ended);
    }

    public boolean isPending() {
        return !pending.isEmpty() || !headerSync.done.isDone();
    }

    public void awaitAll() throws IOException {
        while (!pending.isEmpty()) {
            awaitOldest();
        }
        await(headerSync.done);
    }

    private void awaitOldest() throws IOException {
        RecordSync oldest = pending.peek();
        if (oldest != null) {
            await(oldest.done);
        }
    }

    private void await(CompletableFuture<Void> done) throws IOException {
        while (!threading.isThreaded() && !done.isDone()) {
            poll.run();
        }
        try {
            done.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot sync a segment: directory=" + directory, e.getCause());
        } catch (InterruptedException e) {
            throw new IOException("interrupted while waiting for a segment's fsync: directory=" + directory, e);
        }
    }
}
