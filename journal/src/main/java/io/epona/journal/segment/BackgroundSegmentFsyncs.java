package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The fsyncs that the writer has delegated to the {@code SegmentFileMaintenanceThread} thread: finished segments, the header of
 * the newest segment, and its records when no client waits for them.
 *
 * <p>The fsync of a finished segment may be {@linkplain FsyncDeferral deferred} until a later one is added or awaited. If the
 * segment has been dropped by then, it is deleted instead.
 *
 * <p>The writer adds and awaits them; the pipeline thread runs {@link #syncHeader} and {@link #syncOldest}.
 */
public final class BackgroundSegmentFsyncs {
    /** How many finished segments may await their fsync. More would delay the next fsync that a client waits for. */
    private static final int FINISHED_LIMIT = 2;

    private final StorageDirectory directory;
    private final JournalThreading threading;
    private final FsyncDeferral deferral;
    private final JournalSegmentRecycler recycler;
    private final Runnable poll;
    private final Runnable schedule;
    /** The fsyncs of records, in log order. */
    private final ConcurrentLinkedDeque<RecordSync> pending = new ConcurrentLinkedDeque<>();

    private volatile HeaderSync headerSync = HeaderSync.NONE;

    /** Writer thread: the deferred fsync of the last finished segment, or null. It follows all that are pending. */
    private RecordSync deferred;

    /** Pipeline thread: a discard runs the next fsync before its turn. */
    private RecordSync lastForced;

    /** The pending fsync of the newest segment's header. */
    private record HeaderSync(DiskFile file, CompletableFuture<Void> done) {
        private static final HeaderSync NONE = new HeaderSync(null, CompletableFuture.completedFuture(null));
    }

    /** @param isLast whether the segment is finished, so that its file is closed afterwards */
    private record RecordSync(
            DiskFile file,
            long base,
            long endPosition,
            long groupsPosition,
            boolean isLast,
            CompletableFuture<Void> done) {}

    /** Receives the positions up to which a finished segment was synced. */
    @FunctionalInterface
    public interface SyncListener {
        void accept(long endPosition, long groupsPosition);
    }

    /**
     * @param poll runs one step of the pipeline if it has no thread
     * @param schedule causes one call of {@link #syncOldest}
     */
    public BackgroundSegmentFsyncs(
            StorageDirectory directory,
            FsyncDeferral deferral,
            JournalSegmentRecycler recycler,
            JournalThreading threading,
            Runnable poll,
            Runnable schedule) {
        this.deferral = deferral;
        this.recycler = recycler;
        this.schedule = schedule;
        this.directory = directory;
        this.threading = threading;
        this.poll = poll;
    }

    public void addHeader(DiskFile file) {
        headerSync = new HeaderSync(file, new CompletableFuture<>());
    }

    /** Blocks while too many segments await their fsync. Closes the file if the wait fails. */
    public void addFinished(DiskFile file, long base, long endPosition, long groupsPosition) throws IOException {
        submit(null);
        try {
            while (pending.size() >= FINISHED_LIMIT) {
                awaitOldest();
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        RecordSync sync = new RecordSync(file, base, endPosition, groupsPosition, true, new CompletableFuture<>());
        if (deferral.isDeferring()) {
            deferred = sync;
        } else {
            submit(sync);
        }
    }

    /** Adds an fsync of the newest segment up to a group boundary. */
    public CompletableFuture<Void> addUnfinished(DiskFile file, long base, long position) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        submit(new RecordSync(file, base, position, position, false, done));
        return done;
    }

    /** Queues the deferred fsync and then another, unless they are null. The pipeline must find both to skip the first. */
    private void submit(RecordSync next) {
        List<RecordSync> syncs =
                Stream.of(deferred, next).filter(Objects::nonNull).toList();
        deferred = null;
        pending.addAll(syncs);
        syncs.forEach(each -> schedule.run());
    }

    public void syncHeader(Runnable onSynced, Consumer<IOException> onFailure) {
        HeaderSync current = headerSync;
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

    /** @param synced the position before which all groups are synced */
    public void syncOldest(long synced, SyncListener onSynced) {
        RecordSync segment = pending.peek();
        if (segment == null || segment.done.isDone()) {
            // The fsync has failed, and so has the journal: it is never retried.
            pending.forEach(each -> each.done.completeExceptionally(new IOException("an earlier fsync has failed")));
            return;
        }
        try {
            if (!tryDiscard(segment, synced)) {
                force(segment, synced);
            }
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

    private void force(RecordSync sync, long synced) throws IOException {
        if (sync == lastForced) {
            return;
        } else if (headerSync.file == sync.file && headerSync.done.isCompletedExceptionally()) {
            // Another fsync of that file would be a retry.
            await(headerSync.done);
        }
        deferral.force(sync.file, sync.base, synced, sync.endPosition);
        lastForced = sync;
    }

    /**
     * Deletes a finished segment instead of syncing it, if it is the oldest file and the next fsync covers its drop:
     *
     * <ol>
     * <li>The next segment is synced. The synced position stays, so a crash leaves an ordinary torn tail in this segment.
     * <li>This segment is deleted, which is atomic. From then on the log starts with the next, which has all that is live.
     * <li>Only then does the synced position pass this segment.
     * </ol>
     */
    private boolean tryDiscard(RecordSync segment, long synced) throws IOException {
        RecordSync next = pending.stream().skip(1).findFirst().orElse(null);
        if (!segment.isLast || next == null || !recycler.prepareDiscard(segment.base, synced, next.groupsPosition)) {
            return false;
        }
        force(next, synced);
        return recycler.tryDiscard();
    }

    /** Closes the file of a deferred fsync, after the journal has failed. */
    public void abandon() throws IOException {
        if (deferred != null) {
            deferred.file.close();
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
        if (deferred != null) {
            submit(null);
        }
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
