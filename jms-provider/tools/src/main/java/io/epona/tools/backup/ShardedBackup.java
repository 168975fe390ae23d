package io.epona.tools.backup;

import io.epona.files.FileStatus;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.protocol.BranchXid;
import io.epona.protocol.backup.BackupRange;
import io.epona.tools.offline.RestoredShardAmender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backup of all shards at one consistent cut. Each has a subdirectory, but they share one manifest, so that a
 * failed backup cannot leave parts of different cuts. Methods block, and need only the subdirectory of the shard that
 * they are given.
 */
public final class ShardedBackup {
    private static final String DIRECTORY = "shard-";
    private static final String SHARD = "shard ";
    private static final String ROLLBACK = "rollback ";

    private final Path directory;
    private final SortedMap<Integer, BackupManifest> manifests;
    /** By shard, the prepared XA branches that another shard had yet to prepare. */
    private final Map<Integer, List<BranchXid>> rollbacks;

    ShardedBackup(
            Path directory, SortedMap<Integer, BackupManifest> manifests, Map<Integer, List<BranchXid>> rollbacks) {
        this.rollbacks = rollbacks;
        this.directory = directory;
        this.manifests = manifests;
    }

    /**
     * Whether a directory has an intact manifest of such a backup. {@link BackupReader} says what is wrong with any
     * other.
     */
    public static boolean isIn(Path directory) {
        try {
            return isSharded(BackupManifest.readLines(DataDirectoryRestore.existing(directory)));
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isSharded(List<String> lines) {
        return List.of(BackupManifest.SHARDED_FORMAT, BackupManifest.ROLLBACK_FORMAT)
                .contains(lines.getFirst());
    }

    /** @throws IOException if the directory has no complete backup of shards */
    public static ShardedBackup open(Path directory) throws IOException {
        List<String> lines = BackupManifest.readLines(DataDirectoryRestore.existing(directory));
        if (!isSharded(lines)) {
            throw new IOException(
                    "directory has the backup of one broker, not of several shards: directory=" + directory);
        }
        SortedMap<Integer, List<String>> sections = new TreeMap<>();
        Map<Integer, List<BranchXid>> rollbacks = new TreeMap<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith(SHARD)) {
                sections.put(Integer.valueOf(line.substring(SHARD.length())), new ArrayList<>());
            } else if (line.startsWith(ROLLBACK)) {
                rollbacks
                        .computeIfAbsent(sections.lastKey(), _ -> new ArrayList<>())
                        .add(BranchXid.parse(line.substring(ROLLBACK.length())));
            } else {
                sections.get(sections.lastKey()).add(line);
            }
        }
        SortedMap<Integer, BackupManifest> manifests = new TreeMap<>();
        sections.forEach((shard, section) -> manifests.put(shard, BackupManifest.parse(section)));
        return new ShardedBackup(directory, manifests, rollbacks);
    }

    /** Whether this is the name of a shard's subdirectory. */
    public static boolean isShardDirectory(String name) {
        return name.matches(DIRECTORY + "\\d+");
    }

    static Path directoryOf(Path backup, int shard) {
        return backup.resolve(DIRECTORY + shard);
    }

    /** The numbers of the shards, ascending. */
    public Set<Integer> shards() {
        return manifests.keySet();
    }

    /** Returns null if the backup has no such shard. */
    BackupManifest manifest(int shard) {
        return manifests.get(shard);
    }

    /** Replaces the manifest. The names of the shards' files must be durable. */
    void write() throws IOException {
        BackupManifest.write(FileSystemDirectory.withPrivateFiles(directory), text());
    }

    private String text() {
        String format = rollbacks.isEmpty() ? BackupManifest.SHARDED_FORMAT : BackupManifest.ROLLBACK_FORMAT;
        StringBuilder text = new StringBuilder(format + "\n");
        manifests.forEach((shard, manifest) -> {
            text.append(SHARD + shard + "\n" + manifest.text());
            rollbacksOf(shard).forEach(xid -> text.append(ROLLBACK + xid + "\n"));
        });
        return text.toString();
    }

    private List<BranchXid> rollbacksOf(int shard) {
        return rollbacks.getOrDefault(shard, List.of());
    }

    /** Opens the part of one of the {@link #shards}. */
    public BackupReader reader(int shard, BackupProgress progress) throws IOException {
        Path files = directoryOf(directory, shard);
        if (!FileStatus.isDirectory(files)) {
            throw new IOException("backup lacks the files of a shard: directory=" + files);
        }
        return new BackupReader(
                new FileSystemDirectory(files),
                manifest(shard),
                progress,
                () -> open(directory).manifest(shard));
    }

    /**
     * Like {@link DataDirectoryRestore#run}, for one of the {@link #shards}.
     *
     * @param isWithAll whether the other shards are restored from this backup too. The deployment then gets an id that
     *     depends only on the backup, so that clients reject a mix with shards that were not. Branches that only some
     *     shards had prepared are rolled back; a shard that is restored alone keeps them, since the others may have
     *     committed
     */
    public BackupSummary restore(int shard, Path data, boolean isWithAll, BackupProgress progress) throws IOException {
        byte[] digest = BackupRange.newDigest().digest(text().getBytes(StandardCharsets.ISO_8859_1));
        long id = ByteBuffer.wrap(digest).getLong() | 1;
        return DataDirectoryRestore.run(reader(shard, progress), data, journal -> {
            long timeMs = manifest(shard).time().toEpochMilli();
            if (isWithAll) {
                RestoredShardAmender.run(journal, id, rollbacksOf(shard), timeMs);
            } else if (RestoredShardAmender.markRestored(journal, timeMs)) {
                progress.onWarning("the shard serves no client until it is reconciled with the others; if that does not"
                        + " happen when it has started, run epona shards resume");
            } else {
                throw new IOException("journal has no shard map: directory=" + journal);
            }
        });
    }
}
