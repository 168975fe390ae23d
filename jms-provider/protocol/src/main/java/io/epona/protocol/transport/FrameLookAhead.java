package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Shows the next frames of a read to a {@link FrameCacheWarmer}. */
final class FrameLookAhead {
    /**
     * The number of frames previewed at once; with more, their state would evict each other from the cache.
     */
    private static final int LIMIT = 32;

    private FrameLookAhead() {}

    /**
     * @param link the link of the frames; null for a closed one
     * @param view is wrapped around them
     * @return the index up to which frames have been previewed
     */
    static int preview(MultiplexedTcpLink link, NioBuffer view, ByteBuf in, int start) {
        FrameCacheWarmer warmer = link == null || !link.isOpen() ? null : link.cacheWarmer();
        if (warmer == null) {
            return in.writerIndex();
        }
        int available = in.writerIndex() - start;
        ByteBuffer memory = in.internalNioBuffer(start, available);
        view.wrap(memory.order(ByteOrder.LITTLE_ENDIAN), memory.position(), available);
        int at = 0;
        for (int i = 0; i < LIMIT && available - at >= Protocol.LENGTH_PREFIX; i++) {
            int length = view.getInt(at);
            int body = at + Protocol.LENGTH_PREFIX;
            if (length < Protocol.HEADER_LENGTH || length > available - body) {
                // A tag, a partial frame, or malformed input.
                break;
            }
            warmer.preview(view, body, length);
            at = body + length;
        }
        warmer.fetch();
        return start + at;
    }
}
