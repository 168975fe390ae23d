package io.epona.protocol.backup;

import io.epona.protocol.wire.ReadBackupDecoder;
import io.epona.protocol.wire.ReadBackupEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A part of a snapshot to read. It ends with its segment's records at the latest.
 *
 * @param isDigest whether the SHA-256 of the bytes is wanted instead of the bytes
 */
public record BackupRange(long snapshot, long position, int maxLength, boolean isDigest) {
    /** The most bytes that a broker sends in one response. */
    public static final int MAX_CHUNK_LENGTH = 1024 * 1024;

    /** The most chunks that a client requests at a time. */
    public static final int MAX_PENDING_CHUNKS = 4;

    /** Returns the range after the first chunk; null if this one is a single chunk, or asks for a digest. */
    public BackupRange afterFirstChunk() {
        return isDigest || maxLength <= MAX_CHUNK_LENGTH
                ? null
                : new BackupRange(snapshot, position + MAX_CHUNK_LENGTH, maxLength - MAX_CHUNK_LENGTH, false);
    }

    public static BackupRange decode(ReadBackupDecoder frame) {
        return new BackupRange(frame.snapshot(), frame.position(), frame.maxLength(), frame.digest() != 0);
    }

    public ReadBackupEncoder encode(ReadBackupEncoder frame) {
        return frame.snapshot(snapshot).position(position).maxLength(maxLength).digest((short) (isDigest ? 1 : 0));
    }

    /** The digest with which broker and client compare a range. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
