package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.shaded.io.netty.handler.ssl.NotSslRecordException;

/**
 * Fails a client's handshake if the first byte of the response is not TLS. Netty would mistake the rejection from a
 * plain port for the start of an SSLv2 record, and the close that follows for a dropped connection, which the client
 * retries.
 */
final class NonTlsServerDetector extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (in.isReadable() && !TlsRecordRecognizer.isResponse(in.getByte(in.readerIndex()))) {
            in.release();
            context.fireExceptionCaught(new NotSslRecordException());
        } else {
            context.fireChannelRead(in);
            context.pipeline().remove(this);
        }
    }
}
