package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.EventLoops;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import java.util.List;
import javax.net.ssl.SSLEngine;

/** Inspects the first bytes on a TLS port, and either installs the TLS handler or rejects a plaintext client. */
final class TlsDetector extends ByteToMessageDecoder {
    /** No client sends more before it gets a response. */
    private static final int MAX_FIRST_LENGTH = 64 * 1024;

    private final TlsAcceptor acceptor;
    private final MultiplexedSocket socket;
    private boolean isDecided;

    TlsDetector(TlsAcceptor acceptor, MultiplexedSocket socket) {
        this.acceptor = acceptor;
        this.socket = socket;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isDecided) {
            if (in.readableBytes() > MAX_FIRST_LENGTH) {
                context.close();
            }
        } else if (in.readableBytes() >= TlsRecordRecognizer.TAG_LENGTH) {
            isDecided = true;
            if (TlsRecordRecognizer.isClientHello(in.getUnsignedMediumLE(in.readerIndex()))) {
                acceptor.execute(context.channel(), () -> makeEngine(context));
            } else {
                socket.reject(ErrorCode.TLS_FAILED, "this port speaks TLS: connect with epona+tls://");
            }
        }
    }

    private void makeEngine(ChannelHandlerContext context) {
        SSLEngine engine = acceptor.context().createSSLEngine();
        EventLoops.execute(context.channel().eventLoop(), () -> open(context, engine));
    }

    private void open(ChannelHandlerContext context, SSLEngine engine) {
        if (!context.isRemoved()) {
            SslHandler tls = TlsHandlers.create(engine, task -> acceptor.execute(context.channel(), task));
            tls.setHandshakeTimeoutMillis(Protocol.HANDSHAKE_TIMEOUT_MS);
            socket.secure(tls);
            // The buffered bytes pass on to the new handler.
            context.pipeline().replace(this, null, tls);
        }
    }
}
