package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import java.util.List;
import javax.net.ssl.SSLEngine;

/** Stands before a socket that was accepted on a port for TLS until its first bytes say whether the client speaks that. */
final class TlsEntrance extends ByteToMessageDecoder {
    /** No client has more to say before it is answered. */
    private static final int MAX_FIRST_LENGTH = 64 * 1024;

    private final TlsAcceptor acceptor;
    private final TcpSocket socket;
    private boolean isDecided;

    TlsEntrance(TlsAcceptor acceptor, TcpSocket socket) {
        this.acceptor = acceptor;
        this.socket = socket;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isDecided) {
            if (in.readableBytes() > MAX_FIRST_LENGTH) {
                context.close();
            }
        } else if (in.readableBytes() >= TlsRecords.MARK_LENGTH) {
            isDecided = true;
            if (TlsRecords.isBegin(in.getUnsignedMediumLE(in.readerIndex()))) {
                acceptor.execute(() -> makeEngine(context));
            } else {
                socket.refuse(ErrorCode.TLS_FAILED, "this port speaks TLS: connect with epona+tls://");
            }
        }
    }

    private void makeEngine(ChannelHandlerContext context) {
        SSLEngine engine = acceptor.context().createSSLEngine();
        Transports.execute(context.channel().eventLoop(), () -> open(context, engine));
    }

    private void open(ChannelHandlerContext context, SSLEngine engine) {
        if (!context.isRemoved()) {
            SslHandler tls = new SslHandler(engine, acceptor::execute);
            tls.setHandshakeTimeoutMillis(Protocol.HANDSHAKE_TIMEOUT_MS);
            socket.secure(tls);
            // What has come goes on to it.
            context.pipeline().replace(this, null, tls);
        }
    }
}
