package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Resolves host names off the event loop, because a lookup can block. Connections that need a name at the same time
 * share one lookup and its thread. Event loop only.
 */
final class SharedDnsLookups {
    private final ClientLoop loop;
    private final ClientPlatform platform;
    private final HostAddressCache names;
    private final Map<Host, List<Consumer<List<InetSocketAddress>>>> pending = new HashMap<>();

    SharedDnsLookups(ClientLoop loop, ClientPlatform platform, HostAddressCache names) {
        this.loop = loop;
        this.platform = platform;
        this.names = names;
    }

    /** @param onResolved receives the result of {@link BrokerAddressRotation#resolve} later, on the event loop */
    void resolve(Host host, Consumer<List<InetSocketAddress>> onResolved) {
        if (!pending.containsKey(host)) {
            if (HostAddressCache.isAddress(host.name())
                    && !names.lastKnown(host.name()).isEmpty()) {
                loop.execute(() -> lookUpGuarded(host));
            } else {
                platform.offload(() -> lookUpGuarded(host), "epona-client-resolver");
            }
            pending.put(host, new ArrayList<>());
        }
        pending.get(host).add(onResolved);
    }

    private void lookUpGuarded(Host host) {
        try {
            lookUp(host);
        } catch (OutOfMemoryError e) {
            // The lookup may still be pending, and all later ones of this name would wait for it.
            loop.failures().failAll(e);
        }
    }

    private void lookUp(Host host) {
        List<InetSocketAddress> addresses = List.of(InetSocketAddress.createUnresolved(host.name(), host.port()));
        try {
            addresses = BrokerAddressRotation.resolve(host, names);
        } finally {
            // Also after an unexpected exception, or every later lookup of the name would wait for this one.
            complete(host, addresses);
        }
    }

    private void complete(Host host, List<InetSocketAddress> addresses) {
        EventLoops.execute(loop, () -> pending.remove(host).forEach(waiter -> waiter.accept(addresses)));
    }
}
