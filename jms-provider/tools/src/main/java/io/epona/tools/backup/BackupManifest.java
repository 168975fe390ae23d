package io.epona.tools.backup;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.protocol.backup.BackupRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * The list of a backup's files. Replacing it is the one step that completes a backup.
 *
 * @param origin the broker or cluster that the backup was taken from
 * @param files oldest first, at least one
 */
record BackupManifest(String origin, Instant time, List<BackupSegmentFile> files) {
    static final String FILE = DataDirectoryLayout.BACKUP_MANIFEST;
    static final String SHARDED_FORMAT = "epona-backup 2";
    /** Like {@link #SHARDED_FORMAT}, with XA branches that a restore must roll back. */
    static final String ROLLBACK_FORMAT = "epona-backup 3";

    private static final String FORMAT = "epona-backup 1";
    private static final String ORIGIN = "origin ";
    private static final String TIME = "time ";
    private static final String CHECKSUM = "sha256 ";
    private static final int HEAD_LINES = 3;
    private static final int MAX_LENGTH = 256 * 1024 * 1024;

    /** Where the log ends. */
    long end() {
        BackupSegmentFile last = files.getLast();
        return last.base() + last.length();
    }

    /** The size of all files. */
    long length() {
        return files.stream().mapToLong(BackupSegmentFile::length).sum();
    }

    /** Makes the files' names durable, and then replaces the manifest. */
    void write(StorageDirectory backup) throws IOException {
        write(backup, FORMAT + "\n" + text());
    }

    /** The lines that {@link #parse} reads. */
    String text() {
        StringBuilder text = new StringBuilder(ORIGIN + origin + "\n" + TIME + time + "\n");
        files.forEach(file -> text.append(file.name()).append('\n'));
        return text.toString();
    }

    static void write(StorageDirectory backup, String body) throws IOException {
        backup.sync();
        try (BackupDraftFile draft = new BackupDraftFile(backup)) {
            draft.append(StandardCharsets.ISO_8859_1.encode(body + checksumLine(body)));
            draft.finish(FILE);
        }
        backup.sync();
    }

    private static String checksumLine(String body) {
        byte[] digest = BackupRange.newDigest().digest(body.getBytes(StandardCharsets.ISO_8859_1));
        return CHECKSUM + HexFormat.of().formatHex(digest) + "\n";
    }

    /** @throws IOException if it is missing, damaged, or of another format */
    static BackupManifest read(StorageDirectory backup) throws IOException {
        List<String> lines = readLines(backup);
        if (!lines.getFirst().equals(FORMAT)) {
            throw new IOException("directory has the backup of several shards, not of one broker: directory=" + backup);
        }
        return parse(lines.subList(1, lines.size()));
    }

    /** The verified lines of a manifest; the first is a known format. */
    static List<String> readLines(StorageDirectory backup) throws IOException {
        if (!backup.list().contains(FILE)) {
            throw new IOException("no complete backup here, " + FILE + " is missing: directory=" + backup);
        }
        String text;
        try (DiskFile file = backup.openToRead(FILE)) {
            ByteBuffer content = ByteBuffer.allocate((int) Math.min(MAX_LENGTH, file.length()));
            file.read(0, content);
            text = StandardCharsets.ISO_8859_1.decode(content.flip()).toString();
        }
        String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        List<String> lines = body.lines().toList();
        if (!text.equals(body + checksumLine(body)) || lines.size() <= HEAD_LINES) {
            throw new IOException("backup is damaged, " + FILE + " fails its checksum: directory=" + backup);
        } else if (!List.of(FORMAT, SHARDED_FORMAT, ROLLBACK_FORMAT).contains(lines.getFirst())) {
            throw new IOException(
                    "backup has an unknown format, use a newer release: directory=" + backup + " " + lines.getFirst());
        }
        return lines;
    }

    static BackupManifest parse(List<String> lines) {
        return new BackupManifest(
                lines.get(0).substring(ORIGIN.length()),
                Instant.parse(lines.get(1).substring(TIME.length())),
                lines.stream()
                        .skip(HEAD_LINES - 1)
                        .map(name -> BackupSegmentFile.parse(name).orElseThrow())
                        .toList());
    }
}
