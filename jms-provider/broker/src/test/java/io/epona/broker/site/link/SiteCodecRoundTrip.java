package io.epona.broker.site.link;

import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Passes the messages of a simulated link through the encoding of the real one. */
public final class SiteCodecRoundTrip {
    private SiteCodecRoundTrip() {}

    public static SiteRequest of(SiteRequest request) {
        try {
            return SiteCodec.request(readerOf(SiteCodec.encode(request)));
        } catch (ProtocolException e) {
            throw new AssertionError(e);
        }
    }

    public static SiteResponse of(SiteResponse response) {
        try {
            return SiteCodec.response(readerOf(SiteCodec.encode(response)));
        } catch (ProtocolException e) {
            throw new AssertionError(e);
        }
    }

    private static BlockReader readerOf(BlockWriter block) {
        ByteBuffer bytes = ByteBuffer.allocate(block.length()).order(ByteOrder.LITTLE_ENDIAN);
        block.parts().forEach(bytes::put);
        return new BlockReader(bytes.flip());
    }
}
