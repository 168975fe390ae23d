package io.epona.cluster.net;

import io.aeron.driver.NameResolverAgent;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Resolves the members' names for Aeron without blocking its thread, which also sends the heartbeats. Thread-safe. */
public final class MemberDnsCache implements NameResolverAgent {
    private final HostAddressCache names;

    /** The hosts that another thread looks up. */
    private final Set<String> refreshed = ConcurrentHashMap.newKeySet();

    MemberDnsCache(HostAddressCache names) {
        this.names = names;
    }

    /** Looks a member's host up, which may block. After a failure, returns the last known address if there is one. */
    public InetAddress refresh(String host) throws UnknownHostException {
        refreshed.add(host);
        return names.resolve(host).getFirst();
    }

    /** Until its next lookup succeeds, a name leads nowhere. An IP address stays. */
    void forget(String host) {
        if (!HostAddressCache.isAddress(host)) {
            names.forget(host);
        }
    }

    /** Whether {@link #resolve} has this host's address without a lookup. */
    public boolean isResolved(String host) {
        return HostAddressCache.isAddress(host) || !names.lastKnown(host).isEmpty();
    }

    /**
     * Where a {@code HOST:PORT} leads now, if that is no longer this address. The result is unresolved for a name that
     * was {@linkplain #forget forgotten}. Does not block.
     *
     * @param address may be null or unresolved
     */
    Optional<InetSocketAddress> changedAddress(String endpoint, InetSocketAddress address) {
        String host = endpoint.substring(0, Math.max(0, endpoint.lastIndexOf(':')));
        if (address == null || !refreshed.contains(host)) {
            return Optional.empty();
        }
        List<InetAddress> known = names.lastKnown(host);
        if (!address.isUnresolved() && known.contains(address.getAddress())) {
            return Optional.empty();
        }
        InetSocketAddress next = known.isEmpty()
                ? InetSocketAddress.createUnresolved(host, address.getPort())
                : new InetSocketAddress(known.getFirst(), address.getPort());
        return Optional.of(next).filter(changed -> !changed.equals(address));
    }

    @Override
    public InetAddress resolve(String name, String uriParamName, boolean isReResolution) {
        List<InetAddress> known = names.lastKnown(name);
        if (!known.isEmpty()) {
            return known.getFirst();
        }
        // Aeron also passes addresses that it has resolved before.
        return refreshed.contains(name) ? null : new InetSocketAddress(name, 0).getAddress();
    }
}
