package io.epona.protocol.transport;

import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/** Creates the TLS handlers of sockets that carry messages. */
public final class TlsHandlers {
    private TlsHandlers() {}

    /** @param handshakeTasks runs the slow steps of a handshake off the event loop */
    public static SslHandler create(SSLEngine engine, Executor handshakeTasks) {
        SslHandler handler = new SslHandler(engine, handshakeTasks);
        // In a stream, nearly every read ends within a record. By default, the handler keeps what it has decrypted for
        // 16 reads, and so allocates and copies ever larger buffers, of up to 2 MiB for each socket.
        handler.setDiscardAfterReads(1);
        return handler;
    }
}
