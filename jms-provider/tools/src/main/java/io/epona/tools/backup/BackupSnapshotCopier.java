package io.epona.tools.backup;

import io.epona.journal.disk.StorageDirectory;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.tools.backup.BackupProgress.Phase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Copies one snapshot into a backup directory, oldest segment first, and fetches only what the directory lacks.
 *
 * <p>A file is reused only if the broker has the same digest for that range. Positions prove nothing: each node of a
 * cluster lays out its own log, and a broker on an older copy of its data writes new records where it had others.
 */
final class BackupSnapshotCopier {
    private final StorageDirectory backup;
    private final BackupSource source;
    private final BackupSnapshot snapshot;
    private final Set<BackupSegmentFile> previous;
    private final BackupProgress progress;
    private long transferredLength;

    /** @param previous the files of the last complete backup, which are left as they are */
    BackupSnapshotCopier(
            StorageDirectory backup,
            BackupSource source,
            BackupSnapshot snapshot,
            List<BackupSegmentFile> previous,
            BackupProgress progress) {
        this.backup = backup;
        this.source = source;
        this.snapshot = snapshot;
        this.previous = new HashSet<>(previous);
        this.progress = progress;
    }

    /** The segment files of complete and interrupted runs, longest first. */
    static List<BackupSegmentFile> filesIn(StorageDirectory backup) throws IOException {
        return backup.list().stream()
                .flatMap(name -> BackupSegmentFile.parse(name).stream())
                .sorted(Comparator.comparingInt(BackupSegmentFile::length).reversed())
                .toList();
    }

    static IOException diverged(StorageDirectory backup, long position) {
        return new IOException("broker's journal does not continue this backup: it is an older copy, or is"
                + " damaged; check it with epona journal verify, and use another directory: directory=" + backup
                + " position=" + position);
    }

    long transferredLength() {
        return transferredLength;
    }

    /** Returns the snapshot's files, oldest first. Their content is durable, but not yet their names. */
    List<BackupSegmentFile> run() throws IOException {
        TreeMap<Long, List<BackupSegmentFile>> existing = filesIn(backup).stream()
                .collect(Collectors.groupingBy(BackupSegmentFile::base, TreeMap::new, Collectors.toList()));
        for (List<BackupSegmentFile> dropped :
                existing.headMap(snapshot.start()).values()) {
            deleteLeftovers(dropped, null);
        }
        List<BackupSegmentFile> files = new ArrayList<>();
        for (long base = snapshot.start(); base < snapshot.end(); ) {
            report(base);
            BackupChunk bounds = read(base, 0, false);
            List<BackupSegmentFile> candidates = existing.getOrDefault(base, List.of());
            BackupSegmentFile file = copy(base, (int) (bounds.recordsEnd() - base), candidates);
            deleteLeftovers(candidates, file);
            files.add(file);
            base = bounds.nextSegment();
        }
        return files;
    }

    /** Keeps failing runs from filling the disk with files that no backup has used. */
    private void deleteLeftovers(List<BackupSegmentFile> files, BackupSegmentFile used) throws IOException {
        for (BackupSegmentFile file : files) {
            if (!file.equals(used) && !previous.contains(file)) {
                backup.delete(file.name());
            }
        }
    }

    private BackupSegmentFile copy(long base, int length, List<BackupSegmentFile> candidates) throws IOException {
        for (BackupSegmentFile candidate : candidates) {
            if (candidate.hasDigest(read(base, candidate.length(), true).content())) {
                BackupSegmentFile reused =
                        candidate.length() == length ? check(candidate) : write(base, length, candidate);
                if (reused != null) {
                    return reused;
                }
                progress.onWarning("replacing a damaged file of the backup: file=" + candidate.name());
            } else if (previous.contains(candidate) && !snapshot.isClustered()) {
                throw diverged(backup, base);
            }
        }
        return write(base, length, null);
    }

    /** Returns null if the file is damaged. */
    private BackupSegmentFile check(BackupSegmentFile file) throws IOException {
        return file.readIntact(backup, _ -> {}) ? file : null;
    }

    /**
     * Writes a new file.
     *
     * @param prefix a file that has the first part of the segment, or null
     * @return null if that file is damaged
     */
    private BackupSegmentFile write(long base, int length, BackupSegmentFile prefix) throws IOException {
        try (BackupDraftFile draft = new BackupDraftFile(backup)) {
            MessageDigest digest = BackupRange.newDigest();
            BackupSegmentFile.BlockSink sink = block -> {
                digest.update(block.duplicate());
                draft.append(block);
            };
            if (prefix != null && !prefix.readIntact(backup, sink)) {
                return null;
            }
            while (draft.length() < length) {
                long position = base + draft.length();
                byte[] content =
                        read(position, (int) (length - draft.length()), false).content();
                if (content.length == 0) {
                    throw new IOException("broker sent an empty chunk: position=" + position);
                }
                sink.accept(ByteBuffer.wrap(content));
                transferredLength += content.length;
                report(position + content.length);
            }
            BackupSegmentFile file =
                    new BackupSegmentFile(base, length, HexFormat.of().formatHex(digest.digest()));
            draft.finish(file.name());
            return file;
        }
    }

    private BackupChunk read(long position, int maxLength, boolean isDigest) throws IOException {
        try {
            return source.read(new BackupRange(snapshot.id(), position, maxLength, isDigest));
        } catch (BackupSource.SegmentDamagedException e) {
            // Compaction moves messages, so any file of the previous backup may have the damaged one.
            if (previous.isEmpty()) {
                throw e;
            }
            throw new IOException(
                    e.getMessage()
                            + "; the previous backup may have the only intact copy of a message, and is unchanged;"
                            + " the next backup replaces it, so copy it first if the queue epona.quarantine has messages",
                    e);
        }
    }

    private void report(long position) {
        progress.onProgress(Phase.COPYING, position - snapshot.start(), snapshot.end() - snapshot.start());
    }
}
