package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.FragmentEncoder;
import io.epona.protocol.wire.FragmentsGrantedEncoder;
import io.epona.protocol.wire.FragmentsReceivedEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;

/** Encodes the frames with which two sockets transfer a large frame. Each buffer has room for a tag. */
final class FragmentFrames {
    /** A sender's unfinished frames take at most this much, and one more frame. */
    static final int OPEN_LENGTH = 24 * 1024 * 1024;

    /** The bytes of a {@code Fragment} before its content. */
    static final int FRAGMENT_OVERHEAD = Protocol.LENGTH_PREFIX
            + Protocol.HEADER_LENGTH
            + FragmentEncoder.BLOCK_LENGTH
            + FragmentEncoder.contentHeaderLength();

    private FragmentFrames() {}

    static boolean isOne(int template) {
        return template >= FragmentEncoder.TEMPLATE_ID && template <= FragmentsReceivedEncoder.TEMPLATE_ID;
    }

    /** A {@code Fragment} up to its content. */
    static ByteBuf fragmentHead(ByteBufAllocator allocator, int session, int frameLength, int contentLength) {
        int dataLength = FragmentEncoder.contentHeaderLength() + contentLength;
        return begin(allocator, FragmentEncoder.TEMPLATE_ID, FragmentEncoder.BLOCK_LENGTH, dataLength)
                .writeIntLE(session)
                .writeIntLE(frameLength)
                .writeIntLE(contentLength);
    }

    static ByteBuf granted(ByteBufAllocator allocator, int session) {
        return begin(allocator, FragmentsGrantedEncoder.TEMPLATE_ID, FragmentsGrantedEncoder.BLOCK_LENGTH, 0)
                .writeIntLE(session);
    }

    static ByteBuf received(ByteBufAllocator allocator, int count) {
        return begin(allocator, FragmentsReceivedEncoder.TEMPLATE_ID, FragmentsReceivedEncoder.BLOCK_LENGTH, 0)
                .writeIntLE(count);
    }

    private static ByteBuf begin(ByteBufAllocator allocator, int template, int blockLength, int dataLength) {
        int room = SocketWriter.TAG_ROOM;
        int length = Protocol.HEADER_LENGTH + blockLength;
        return allocator
                .directBuffer(room + Protocol.LENGTH_PREFIX + length + FragmentEncoder.contentHeaderLength())
                .setIndex(room, room)
                .writeIntLE(length + dataLength)
                .writeShortLE(blockLength)
                .writeShortLE(template)
                .writeShortLE(MessageHeaderEncoder.SCHEMA_ID)
                .writeShortLE(MessageHeaderEncoder.SCHEMA_VERSION);
    }
}
