package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A second connection to the acceptor of a core session, for another protocol. The client's own connector opens it, so
 * the TLS options of the URL apply. One thread at a time.
 */
final class ArtemisChannel implements AutoCloseable {
    private static final String REMOTING = ClientPackages.ARTEMIS + "spi.core.remoting.";
    private static final int MAX_CHUNKS = 64;
    private static final long POLL_MS = 20;

    private final BlockingQueue<byte[]> received = new ArrayBlockingQueue<>(MAX_CHUNKS);
    private volatile boolean isClosed;
    private Object connector;
    private Object connection;

    void connect(Object coreSession) throws JMSException {
        Object transport = call(call(coreSession, "getConnection"), "getTransportConnection");
        Map<Object, Object> options =
                new HashMap<>((Map<?, ?>) call(call(transport, "getConnectorConfig"), "getParams"));
        // Batching would need a scheduler.
        options.remove("batchDelay");
        Object callbacks = Proxy.newProxyInstance(
                coreSession.getClass().getClassLoader(),
                new Class<?>[] {
                    Reflection.load(coreSession, REMOTING + "BufferHandler"),
                    Reflection.load(coreSession, REMOTING + "ClientConnectionLifeCycleListener"),
                    Reflection.load(coreSession, REMOTING + "ClientProtocolManager")
                },
                (InvocationHandler) this::onCallback);
        Class<?> type =
                Reflection.load(coreSession, ClientPackages.ARTEMIS + "core.remoting.impl.netty.NettyConnector");
        Executor direct = Runnable::run;
        connector = Reflection.create(type, options, callbacks, callbacks, direct, direct, null, callbacks);
        call(connector, "start");
        connection = call(connector, "createConnection");
        if (connection == null) {
            throw new JMSException("connection failed");
        }
    }

    /** Runs on the client's I/O thread, which waits while the reader is behind. */
    private Object onCallback(Object proxy, Method method, Object[] arguments)
            throws JMSException, InterruptedException {
        if (method.getName().equals("bufferReceived")) {
            byte[] chunk = new byte[(Integer) call(arguments[1], "readableBytes")];
            call(arguments[1], "readBytes", (Object) chunk);
            boolean isQueued = false;
            while (!isQueued && !isClosed) {
                isQueued = received.offer(chunk, POLL_MS, TimeUnit.MILLISECONDS);
            }
        } else if (method.getName().matches("connectionDestroyed|connectionException")) {
            isClosed = true;
        }
        return null;
    }

    /** Returns null if nothing arrives for a moment. */
    byte[] read() throws IOException {
        if (isClosed && received.isEmpty()) {
            throw new IOException("the broker has closed the connection");
        }
        try {
            return received.poll(POLL_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    void write(byte[] bytes) throws JMSException {
        Object buffer = call(connection, "createTransportBuffer", bytes.length);
        call(buffer, "writeBytes", (Object) bytes);
        call(connection, "write", buffer);
    }

    @Override
    public void close() throws JMSException {
        isClosed = true;
        if (connector != null) {
            call(connector, "close");
        }
    }
}
