package io.epona.jms.link;

import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.ClientTlsContexts;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;

/**
 * The open links by endpoint, so that a new connection can share one of their sockets. The frames of many connections
 * then take one write and one read. Event loop only.
 */
final class SharedClientSocketPool {
    /** Each endpoint's links by their numbers, which ascend in the order of registration. */
    private final Map<SocketKey, NavigableMap<Long, FrameLink>> links = new HashMap<>();

    private final Map<FrameLink, Registration> registrations = new HashMap<>();
    private long lastNumber;

    private record Registration(SocketKey key, long number) {}

    /**
     * An endpoint; sockets with equal endpoints are interchangeable.
     *
     * @param tls the key and trust material; null without TLS
     * @param host the name that the certificate was verified against; null without TLS
     */
    record SocketKey(InetSocketAddress address, ClientTls tls, String host) {
        /** Creates the TLS engine on another thread, since that reads files. The result arrives on the event loop. */
        void createEngine(SharedClientEventLoop.Lease lease, BiConsumer<SSLEngine, Throwable> onResult) {
            CompletableFuture.supplyAsync(
                            () -> engine(lease.tlsContexts()),
                            task -> lease.platform().offload(task, "epona-client-tls"))
                    .whenComplete((engine, failure) -> lease.loop().execute(() -> onResult.accept(engine, failure)));
        }

        private SSLEngine engine(ClientTlsContexts contexts) {
            try {
                return contexts.engine(tls, host, address.getPort());
            } catch (TlsException e) {
                throw new CompletionException(e);
            }
        }
    }

    /** Registers a link whose handshake has completed with a broker that supports socket sharing. */
    void add(SocketKey key, FrameLink link) {
        registrations.put(link, new Registration(key, ++lastNumber));
        links.computeIfAbsent(key, unused -> new TreeMap<>()).put(lastNumber, link);
    }

    void remove(FrameLink link) {
        Registration registration = registrations.remove(link);
        if (registration != null) {
            NavigableMap<Long, FrameLink> ofEndpoint = links.get(registration.key());
            ofEndpoint.remove(registration.number());
            if (ofEndpoint.isEmpty()) {
                links.remove(registration.key());
            }
        }
    }

    /**
     * Opens a link on the most recently registered socket.
     *
     * @param limit the maximum number of links per socket
     * @return false if a new socket is needed
     */
    boolean open(SocketKey key, int limit, Function<FrameLink, FrameListener> listeners) {
        NavigableMap<Long, FrameLink> ofEndpoint = links.get(key);
        return ofEndpoint != null && ofEndpoint.lastEntry().getValue().openOnSameSocket(limit, listeners);
    }
}
