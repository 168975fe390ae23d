package io.epona.cluster.peer;

import io.epona.logging.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.ProtocolException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Updates an earlier copy of a file with only the blocks whose checksums differ. Most of a journal's newest segment is
 * unchanged or zeros, and a JVM that has just started would take seconds to encrypt it. A copy reads as if zeros
 * followed. For one thread.
 */
final class ChangedBlocks {
    private static final int LENGTH = 64 * 1024;
    private static final int MAX_COUNT = 1 << 20;

    /** In blocks. The receiver would time out while a long file without changes is read. */
    private static final int FLUSH_INTERVAL = 64;

    private final byte[] block = new byte[LENGTH];
    private final long zerosChecksum = checksum();

    /** Sends the content of a block. */
    @FunctionalInterface
    interface Sender {
        void send(InputStream content, int length) throws IOException;
    }

    /** Writes the request: the checksums of the earlier copy. */
    void describe(RandomAccessFile copy, DataOutput out) throws IOException {
        int count = (int) Math.min(MAX_COUNT, copy.length() / LENGTH);
        copy.setLength((long) count * LENGTH);
        out.writeInt(count);
        for (int index = 0; index < count; index++) {
            copy.readFully(block);
            out.writeLong(checksum());
        }
    }

    static long[] readDescription(DataInput in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > MAX_COUNT) {
            throw new ProtocolException("it names an impossible number of blocks: count=" + count);
        }
        long[] checksums = new long[count];
        for (int index = 0; index < count; index++) {
            checksums[index] = in.readLong();
        }
        return checksums;
    }

    /** Writes the response: the length, and for each block whether its content follows. */
    void send(InputStream content, long length, long[] copied, DataOutputStream out, Sender sender) throws IOException {
        out.writeLong(length);
        for (int index = 0; (long) index * LENGTH < length; index++) {
            int wanted = (int) Math.min(LENGTH, length - (long) index * LENGTH);
            Arrays.fill(block, content.readNBytes(block, 0, wanted), LENGTH, (byte) 0);
            boolean isChanged = checksum() != (index < copied.length ? copied[index] : zerosChecksum);
            out.writeBoolean(isChanged);
            if (isChanged) {
                sender.send(new ByteArrayInputStream(block), LENGTH);
            } else if (index % FLUSH_INTERVAL == 0) {
                out.flush();
            }
        }
    }

    /** Applies the response. Writes the zeros too, since the journal relies on the space of its newest segment. */
    void receive(DataInput in, RandomAccessFile copy, Path path, PeerConnection.CopyProgress progress)
            throws IOException {
        long length = in.readLong();
        long described = copy.length();
        byte[] zeros = new byte[LENGTH];
        for (long offset = 0; offset < length; offset += LENGTH) {
            boolean isSent = in.readBoolean();
            if (isSent) {
                in.readFully(block);
            }
            if (isSent || offset >= described) {
                try {
                    copy.seek(offset);
                    copy.write(isSent ? block : zeros);
                } catch (IOException e) {
                    throw FileErrors.of("write", path, e);
                }
            }
            progress.onCopied((int) Math.min(LENGTH, length - offset), isSent);
        }
        copy.setLength(length);
    }

    /** Two polynomials make 64 bits, and both are fast before anything is compiled. */
    private long checksum() {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        high.update(block);
        low.update(block);
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}
