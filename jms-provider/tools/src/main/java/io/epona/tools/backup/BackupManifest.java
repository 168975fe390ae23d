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

    private static final String FORMAT = "epona-backup 1";
    private static final String ORIGIN = "origin ";
    private static final String TIME = "time ";
    private static final String CHECKSUM = "sha256 ";
    private static final int HEAD_LINES = 3;
    private static final int MAX_LENGTH = 256 * 1024 * 1024;

    /** Where the log ends. */
    long end() {
        BackupSegmentFile last = files.get(files.size() - 1);
        return last.base() + last.length();
    }

    /** The size of all files. */
    long length() {
        return files.stream().mapToLong(BackupSegmentFile::length).sum();
    }

    /** Makes the files' names durable, and then replaces the manifest. */
    void write(StorageDirectory backup) throws IOException {
        StringBuilder text = new StringBuilder(FORMAT + "\n" + ORIGIN + origin + "\n" + TIME + time + "\n");
        files.forEach(file -> text.append(file.name()).append('\n'));
        text.append(checksumLine(text.toString()));
        backup.sync();
        try (BackupDraftFile draft = new BackupDraftFile(backup)) {
            draft.append(StandardCharsets.ISO_8859_1.encode(text.toString()));
            draft.finish(FILE);
        }
        backup.sync();
    }

    private static String checksumLine(String body) {
        byte[] digest = BackupRange.newDigest().digest(body.getBytes(StandardCharsets.ISO_8859_1));
        return CHECKSUM + HexFormat.of().formatHex(digest) + "\n";
    }

    /** @throws IOException if it is missing, damaged, or of a later format */
    static BackupManifest read(StorageDirectory backup) throws IOException {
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
        } else if (!lines.get(0).equals(FORMAT)) {
            throw new IOException(
                    "backup has an unknown format, use a newer release: directory=" + backup + " " + lines.get(0));
        }
        return new BackupManifest(
                lines.get(1).substring(ORIGIN.length()),
                Instant.parse(lines.get(2).substring(TIME.length())),
                lines.stream()
                        .skip(HEAD_LINES)
                        .map(name -> BackupSegmentFile.parse(name).orElseThrow())
                        .toList());
    }
}
