package io.epona.tools.backup;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.protocol.backup.BackupRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of a backup: a segment from its header to the end of its records. It is named after its content and never
 * modified, so a backup cannot harm the files of the previous one, and the segments of different nodes cannot be
 * confused.
 *
 * @param base the segment's position in the log
 * @param sha256 of the whole file, in hexadecimal
 */
record BackupSegmentFile(long base, int length, String sha256) {
    private static final Pattern NAME = Pattern.compile("([0-7][0-9a-f]{15})-([0-7][0-9a-f]{7})-([0-9a-f]{64})\\.epb");
    private static final int BLOCK_LENGTH = 256 * 1024;

    /** Receives a file's content in order. */
    interface BlockSink {
        void accept(ByteBuffer block) throws IOException;
    }

    /** Empty if it is not the name of such a file. */
    static Optional<BackupSegmentFile> parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? Optional.of(new BackupSegmentFile(
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        HexFormat.fromHexDigits(parts.group(2)),
                        parts.group(3)))
                : Optional.empty();
    }

    String name() {
        return String.format("%016x-%08x-%s.epb", base, length, sha256);
    }

    boolean hasDigest(byte[] digest) {
        return sha256.equals(HexFormat.of().formatHex(digest));
    }

    /** Reads the file, and returns whether it has the length and the digest in its name. Blocks. */
    boolean readIntact(StorageDirectory backup, BlockSink sink) throws IOException {
        try (DiskFile file = backup.openToRead(name())) {
            if (file.length() != length) {
                return false;
            }
            MessageDigest digest = BackupRange.newDigest();
            ByteBuffer block = ByteBuffer.allocate(Math.min(BLOCK_LENGTH, length));
            for (long offset = 0; offset < length; offset += block.capacity()) {
                file.read(offset, block.clear());
                digest.update(block.flip());
                sink.accept(block.rewind());
            }
            return hasDigest(digest.digest());
        }
    }
}
