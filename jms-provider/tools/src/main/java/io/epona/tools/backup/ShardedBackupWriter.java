package io.epona.tools.backup;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.FileErrors;
import io.epona.protocol.BranchXid;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.tools.backup.BackupSource.SnapshotLostException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/**
 * Like {@link BackupWriter}, for all shards of a deployment. Their snapshots form a consistent cut, because each shard
 * holds its output until all have been taken. If one snapshot is lost, all are taken again. The caller locks the
 * directory. Single use; blocks.
 *
 * <p>The cut may fall between the prepares of one XA branch on two shards. Its transaction manager cannot have decided
 * to commit by then, so the manifest has the restore roll it back. Taking the snapshots again would not end under load.
 */
public final class ShardedBackupWriter {
    private final Path directory;
    private final ShardMap map;
    private final Map<Integer, ? extends ShardBackupSource> sources;
    private final IntFunction<BackupProgress> progress;
    private final SortedMap<Integer, BackupWriter> writers = new TreeMap<>();
    /** By shard, the XA branches that were open after its snapshot, while it held its output. */
    private final Map<Integer, List<BranchXid>> openBranches = new ConcurrentHashMap<>();

    private interface ShardStep {
        void run(int shard) throws IOException;
    }

    /**
     * @param sources one for each shard of the map
     * @param progress that of a shard; those of different shards are called concurrently
     */
    public ShardedBackupWriter(
            Path directory,
            ShardMap map,
            Map<Integer, ? extends ShardBackupSource> sources,
            IntFunction<BackupProgress> progress) {
        this.directory = directory;
        this.map = map;
        this.sources = sources;
        this.progress = progress;
    }

    /** See {@link BackupWriter#transferredLength}. */
    public long transferredLength(int shard) {
        return writers.get(shard).transferredLength();
    }

    /** Takes the backup, and returns each shard's summary once all of it is verified and durable. */
    public SortedMap<Integer, BackupSummary> run(BackupProgress warnings) throws IOException {
        ShardedBackup previous = readPrevious();
        BackupDraftFile.deleteLeftover(new FileSystemDirectory(directory));
        for (int shard : map.addresses().keySet()) {
            new DurableFileOperations().createPrivate(ShardedBackup.directoryOf(directory, shard));
            BackupDraftFile.deleteLeftover(filesOf(shard));
            writers.put(shard, new BackupWriter(filesOf(shard), sources.get(shard), progress.apply(shard)));
        }
        SortedMap<Integer, BackupManifest> manifests = null;
        for (int attempt = 1; manifests == null; attempt++) {
            try {
                manifests = copy(previous);
            } catch (SnapshotLostException e) {
                BackupWriter.onLost(e, attempt, warnings);
            }
        }
        SortedMap<Integer, BackupSummary> summaries = new TreeMap<>();
        Map<Integer, List<BranchXid>> inDoubt = new TreeMap<>();
        // One at a time, since each needs the heap of a broker.
        for (int shard : writers.keySet()) {
            try {
                BackupReader.Recovered recovered = writers.get(shard).verify(manifests.get(shard));
                summaries.put(shard, recovered.summary());
                inDoubt.put(shard, recovered.inDoubt());
            } catch (IOException e) {
                throw ofShard(shard, e);
            }
            filesOf(shard).sync();
        }
        new ShardedBackup(directory, manifests, partlyPrepared(inDoubt)).write();
        for (int shard = 0; shard < ShardMap.MAX_SHARDS; shard++) {
            if (writers.containsKey(shard)) {
                writers.get(shard).finish(manifests.get(shard));
            } else {
                deleteRemoved(shard);
            }
        }
        return summaries;
    }

    /**
     * By shard, the XA branches that are prepared in its snapshot, but were open and unprepared on another shard.
     * Shards without such branches are omitted.
     */
    private Map<Integer, List<BranchXid>> partlyPrepared(Map<Integer, List<BranchXid>> inDoubt) {
        Set<BranchXid> unprepared = new HashSet<>();
        inDoubt.forEach((shard, prepared) -> {
            Set<BranchXid> open = new HashSet<>(openBranches.get(shard));
            prepared.forEach(open::remove);
            unprepared.addAll(open);
        });
        Map<Integer, List<BranchXid>> partial = new TreeMap<>();
        inDoubt.forEach((shard, prepared) -> partial.put(
                shard, prepared.stream().filter(unprepared::contains).toList()));
        partial.values().removeIf(List::isEmpty);
        return partial;
    }

    private StorageDirectory filesOf(int shard) {
        return FileSystemDirectory.withPrivateFiles(ShardedBackup.directoryOf(directory, shard));
    }

    private ShardedBackup readPrevious() throws IOException {
        try {
            return FileStatus.exists(directory.resolve(BackupManifest.FILE))
                    ? ShardedBackup.open(directory)
                    : new ShardedBackup(directory, new TreeMap<>(), Map.of());
        } catch (IOException e) {
            throw BackupWriter.unusableManifest(e);
        }
    }

    private SortedMap<Integer, BackupManifest> copy(ShardedBackup previous) throws IOException {
        Map<Integer, BackupSnapshot> snapshots = new ConcurrentHashMap<>();
        Map<Integer, BackupManifest> manifests = new ConcurrentHashMap<>();
        try {
            requireSameShards();
            onAll(shard -> {
                snapshots.put(shard, sources.get(shard).beginHeld());
                openBranches.put(shard, sources.get(shard).openBranches());
            });
            onAll(shard -> sources.get(shard).endHold(snapshots.get(shard).id()));
            requireSameShards();
            // Concurrently, because a snapshot expires while it is not read.
            onAll(shard -> {
                manifests.put(shard, writers.get(shard).copy(previous.manifest(shard), snapshots.get(shard)));
                sources.get(shard).end(snapshots.remove(shard).id());
            });
        } finally {
            snapshots.forEach((shard, snapshot) -> sources.get(shard).end(snapshot.id()));
        }
        return new TreeMap<>(manifests);
    }

    /**
     * Fails if the shards have changed during the backup, according to shard 0, which gets each map first. A move does
     * no harm, because the backup is a state that a crash of all shards could leave.
     */
    private void requireSameShards() throws IOException {
        if (!sources.get(0).map().addresses().equals(map.addresses())) {
            throw new IOException("a shard was added or removed during the backup, run it again");
        }
    }

    /**
     * Runs a step for each shard on a thread of its own, and waits for all. Of several failures, it throws a permanent
     * one.
     */
    private void onAll(ShardStep step) throws IOException {
        SortedMap<Integer, CompletableFuture<Void>> results = new TreeMap<>();
        for (int shard : writers.keySet()) {
            results.put(
                    shard,
                    CompletableFuture.runAsync(
                            () -> {
                                try {
                                    step.run(shard);
                                } catch (IOException e) {
                                    throw new CompletionException(e);
                                }
                            },
                            task -> new Thread(task, "epona-backup-" + shard).start()));
        }
        IOException failure = null;
        for (Map.Entry<Integer, CompletableFuture<Void>> result : results.entrySet()) {
            try {
                result.getValue().join();
            } catch (CompletionException e) {
                if (failure == null || failure instanceof SnapshotLostException) {
                    failure = ofShard(result.getKey(), e.getCause());
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private IOException ofShard(int shard, Throwable cause) {
        String text = (cause instanceof IOException failure ? FileErrors.describe(failure) : cause.toString()) + " "
                + map.describe(ShardSets.of(shard));
        return cause instanceof SnapshotLostException
                ? new SnapshotLostException(text, cause)
                : new IOException(text, cause);
    }

    /** Deletes what earlier backups have copied from a shard that was drained since. */
    private void deleteRemoved(int shard) throws IOException {
        Path files = ShardedBackup.directoryOf(directory, shard);
        if (FileStatus.isDirectory(files)) {
            StorageDirectory removed = filesOf(shard);
            BackupDraftFile.deleteLeftover(removed);
            for (BackupSegmentFile file : BackupSnapshotCopier.filesIn(removed)) {
                removed.delete(file.name());
            }
            if (removed.list().isEmpty()) {
                Files.delete(files);
            }
        }
    }
}
