package io.epona.cluster.peer;

import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.ProtocolException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Updates an earlier copy of a file with only the blocks whose checksums differ. Most of a journal's newest segment is unchanged or
 * zeros, and a JVM that has just started would take seconds to encrypt it. A copy reads as if zeros followed. For one thread.
 */
final class ChangedBlocks {
    private static final int LENGTH = 64 * 1024;
    private static final int MAX_COUNT = 1 << 20;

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
    void send(FileChannel file, long[] copied, DataOutput out, Sender sender) throws IOException {
        long length = file.size();
        out.writeLong(length);
        InputStream content = Channels.newInputStream(file);
        for (int index = 0; (long) index * LENGTH < length; index++) {
            Arrays.fill(block, content.readNBytes(block, 0, LENGTH), LENGTH, (byte) 0);
            boolean isChanged = checksum() != (index < copied.length ? copied[index] : zerosChecksum);
            out.writeBoolean(isChanged);
            if (isChanged) {
                sender.send(new ByteArrayInputStream(block), LENGTH);
            }
        }
    }

    /** Applies the response. Writes the zeros too, since the journal relies on the space of its newest segment. */
    void receive(DataInput in, RandomAccessFile copy, PeerConnection.CopyProgress progress) throws IOException {
        long length = in.readLong();
        long described = copy.length();
        byte[] zeros = new byte[LENGTH];
        for (long offset = 0; offset < length; offset += LENGTH) {
            copy.seek(offset);
            if (in.readBoolean()) {
                in.readFully(block);
                copy.write(block);
                progress.onCopied(LENGTH);
            } else if (offset >= described) {
                copy.write(zeros);
            }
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
