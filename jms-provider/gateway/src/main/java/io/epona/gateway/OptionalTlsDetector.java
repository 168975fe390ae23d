package io.epona.gateway;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.transport.TlsAcceptor;
import io.epona.protocol.transport.TlsHandlers;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import java.util.List;
import javax.net.ssl.SSLEngine;

/** Inspects the first byte from a client, and replaces itself with the TLS handler if that starts a TLS handshake. */
final class OptionalTlsDetector extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 0x16;
    /** No client sends more before it gets a response. */
    private static final int MAX_FIRST_LENGTH = 64 * 1024;

    private final TlsAcceptor acceptor;
    private final boolean requiresTls;
    private final GatewaySocket socket;
    private boolean isDecided;

    OptionalTlsDetector(TlsAcceptor acceptor, boolean requiresTls, GatewaySocket socket) {
        this.acceptor = acceptor;
        this.requiresTls = requiresTls;
        this.socket = socket;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isDecided) {
            if (in.readableBytes() > MAX_FIRST_LENGTH) {
                context.close();
            }
            return;
        }
        isDecided = true;
        if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            // Creating an engine may read renewed certificates from their files.
            acceptor.execute(context.channel(), () -> {
                SSLEngine engine = acceptor.context().createSSLEngine();
                EventLoops.execute(context.channel().eventLoop(), () -> secure(context, engine));
            });
        } else if (requiresTls) {
            socket.fail(ErrorCode.TLS_FAILED, "this port requires TLS");
        } else {
            context.pipeline().remove(this);
        }
    }

    private void secure(ChannelHandlerContext context, SSLEngine engine) {
        if (!context.isRemoved()) {
            SslHandler tls = TlsHandlers.create(engine, task -> acceptor.execute(context.channel(), task));
            // The socket has its own deadline.
            tls.setHandshakeTimeoutMillis(0);
            context.pipeline().replace(this, null, tls);
        }
    }
}
