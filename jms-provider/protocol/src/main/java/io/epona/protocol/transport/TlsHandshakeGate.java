package io.epona.protocol.transport;

import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import io.epona.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.epona.shaded.io.netty.util.concurrent.Promise;
import javax.net.ssl.SSLException;

/** Waits at the end of a client's pipeline for the TLS handshake, and only then installs the frame handler. */
final class TlsHandshakeGate extends ChannelInboundHandlerAdapter {
    private final SslHandler tls;
    private final MultiplexedSocket socket;
    private final Promise<Void> outcome;

    TlsHandshakeGate(SslHandler tls, MultiplexedSocket socket, Promise<Void> outcome) {
        this.tls = tls;
        this.socket = socket;
        this.outcome = outcome;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                socket.secure(tls);
                context.pipeline().addLast(socket);
                context.fireChannelActive();
                context.pipeline().remove(this);
                outcome.trySuccess(null);
            } else {
                fail(context, handshake.cause());
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause);
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
        outcome.tryFailure(new SSLException(TlsRecordRecognizer.failure(cause), cause));
        context.close();
    }
}
