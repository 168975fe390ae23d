package io.epona.bridge.provider;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.MessageFormatException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The structure of an encoded AMQP message's body.
 *
 * @param checksum of the first section, if that is a data or sequence section; otherwise {@link #NONE}
 * @param hasMore whether anything but a footer follows that section
 */
record AmqpBodyOutline(long checksum, boolean hasMore) {
    static final long NONE = -1;

    private static final long DATA = 0x75;
    private static final long SEQUENCE = 0x76;
    private static final long VALUE = 0x77;
    private static final long FOOTER = 0x78;
    private static final Map<String, Long> DESCRIPTORS = Map.of(
            "amqp:data:binary", DATA,
            "amqp:amqp-sequence:list", SEQUENCE,
            "amqp:amqp-value:*", VALUE,
            "amqp:footer:map", FOOTER);

    private static final int SMALL_ULONG = 0x53;
    private static final int ULONG = 0x80;
    private static final int LIST_32 = 0xd0;
    private static final int MAX_DESCRIPTOR_LENGTH = 255;
    private static final int CHUNK_SIZE = 8192;

    /** Reads no further than it must. */
    static AmqpBodyOutline read(InputStream sections) throws IOException {
        DataInputStream in = new DataInputStream(sections);
        long checksum = NONE;
        try {
            for (int start = in.read(); start >= 0; start = in.read()) {
                long section = start == 0 ? descriptor(in) : VALUE;
                if (section == VALUE || checksum != NONE && section != FOOTER) {
                    return new AmqpBodyOutline(checksum, true);
                }
                int format = in.readUnsignedByte();
                long size = size(format, in);
                if (section == DATA) {
                    checksum = readData(in, size);
                } else if (section == SEQUENCE) {
                    checksum = readSequence(in, format, size);
                    if (checksum == NONE) {
                        break;
                    }
                } else {
                    in.skipNBytes(size);
                }
            }
            return new AmqpBodyOutline(checksum, false);
        } catch (EOFException | MessageFormatException _) {
            return new AmqpBodyOutline(checksum, true);
        }
    }

    static long checksumOf(byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(data);
        return withSize(crc, data.length);
    }

    static long checksumOf(List<?> sequence) {
        return checksumOf(
                Arrays.deepToString(sequence.stream().map(AmqpSections::plain).toArray())
                        .getBytes(UTF_8));
    }

    private static long withSize(CRC32C crc, long size) {
        return (size & Integer.MAX_VALUE) << Integer.SIZE | crc.getValue();
    }

    /** The numeric form; 0 for the name of a section before the body. */
    private static long descriptor(DataInputStream in) throws IOException {
        int format = in.readUnsignedByte();
        if (format == SMALL_ULONG || format == ULONG) {
            return format == ULONG ? in.readLong() : in.readUnsignedByte();
        }
        byte[] name = in.readNBytes((int) Math.min(MAX_DESCRIPTOR_LENGTH, size(format, in)));
        return DESCRIPTORS.getOrDefault(new String(name, US_ASCII), 0L);
    }

    /** The upper half of a format code gives the width of the value, or of its size (AMQP 1.0, section 1.2). */
    private static long size(int format, DataInputStream in) throws IOException {
        int category = format >> 4;
        if (category >= 0xa) {
            return category % 2 == 0 ? in.readUnsignedByte() : Integer.toUnsignedLong(in.readInt());
        }
        return category <= 4 ? 0 : 1L << (category - 5);
    }

    private static long readData(DataInputStream in, long size) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] chunk = new byte[(int) Math.min(CHUNK_SIZE, size)];
        for (long left = size; left > 0; left -= chunk.length) {
            int length = (int) Math.min(chunk.length, left);
            in.readFully(chunk, 0, length);
            crc.update(chunk, 0, length);
        }
        return withSize(crc, size);
    }

    private static long readSequence(DataInputStream in, int format, long size)
            throws IOException, MessageFormatException {
        if (size == 0 || size > ArtemisMessages.MAX_BODY_SIZE) {
            return size == 0 ? checksumOf(List.of()) : NONE;
        }
        ByteBuffer list = ByteBuffer.allocate(1 + (format == LIST_32 ? Integer.BYTES : 1) + (int) size);
        list.put((byte) format);
        if (format == LIST_32) {
            list.putInt((int) size);
        } else {
            list.put((byte) size);
        }
        in.readFully(list.array(), list.position(), (int) size);
        try {
            return AmqpSections.decode(list.array()).getFirst() instanceof List<?> values ? checksumOf(values) : NONE;
        } catch (RuntimeException _) {
            throw new MessageFormatException("AMQP sequence cannot be decoded");
        }
    }
}
