package io.epona.cluster.net;

import io.aeron.driver.NameResolverAgent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Resolves the members' names for Aeron without blocking its thread, which also sends the heartbeats. Thread-safe. */
public final class MemberDnsCache implements NameResolverAgent {
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

    private final Map<String, Optional<InetAddress>> byHost = new ConcurrentHashMap<>();

    /** Looks a member's host up, which may block. A failure keeps the last known address. */
    public InetAddress refresh(String host) throws UnknownHostException {
        byHost.putIfAbsent(host, Optional.empty());
        InetAddress address = InetAddress.getByName(host);
        byHost.put(host, Optional.of(address));
        return address;
    }

    /** Whether {@link #resolve} has this host's address without a lookup. */
    public boolean isResolved(String host) {
        Optional<InetAddress> known = byHost.get(host);
        return known == null ? IP_ADDRESS.matcher(host).matches() : known.isPresent();
    }

    @Override
    public InetAddress resolve(String name, String uriParamName, boolean isReResolution) {
        Optional<InetAddress> known = byHost.get(name);
        // Aeron also passes addresses that it has resolved before.
        return known != null ? known.orElse(null) : new InetSocketAddress(name, 0).getAddress();
    }
}
