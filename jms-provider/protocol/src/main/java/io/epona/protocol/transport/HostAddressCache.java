package io.epona.protocol.transport;

import io.epona.protocol.loop.SharedDaemonThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Resolves host names, and falls back to their last known addresses while the name server fails or is silent. The JDK
 * does not tell a deleted name from a failed lookup, so a deleted name keeps its addresses too. Thread-safe.
 */
public final class HostAddressCache {
    static final int MAX_NAMES = 1_024;

    /** A lookup at a silent name server blocks for 10 s or more, which is longer than a connect may take. */
    private static final long LOOKUP_WAIT_MS = 250;

    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final Resolver resolver;

    /** In the order of their last successful lookups. */
    private final Map<String, List<InetAddress>> known = new LinkedHashMap<>();

    /** At most one lookup per name runs in the background. Its future completes when nobody is to wait any longer. */
    private final Map<String, CompletableFuture<Void>> running = new HashMap<>();

    /** Looks a name up, which may block. */
    public interface Resolver {
        /** Returns at least one address. */
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    /** With the JVM's resolver. */
    public HostAddressCache() {
        this(InetAddress::getAllByName);
    }

    public HostAddressCache(Resolver resolver) {
        this.resolver = resolver;
    }

    /** Whether a host is an IP address, which needs no lookup. */
    public static boolean isAddress(String host) {
        return IP_ADDRESS.matcher(host).matches();
    }

    /**
     * Looks a host up, and returns at least one address. Blocks for a quarter of a second at most if the name has been
     * resolved before; a later result then serves the next call.
     *
     * @throws UnknownHostException only if the name has never been resolved
     */
    public List<InetAddress> resolve(String host) throws UnknownHostException {
        List<InetAddress> before = lastKnown(host);
        if (before.isEmpty() || isAddress(host) || host.equals("localhost")) {
            return lookUp(host);
        }
        CompletableFuture<Void> lookup = startLookup(host);
        try {
            lookup.get(LOOKUP_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            lookup.complete(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List<InetAddress> after = lastKnown(host);
        return after.isEmpty() ? before : after;
    }

    /** The result of the last successful lookup, or an empty list. Does not block. */
    public synchronized List<InetAddress> lastKnown(String host) {
        return known.getOrDefault(host, List.of());
    }

    /** Forgets the last known addresses of a host, which have proved to be wrong. */
    public synchronized void forget(String host) {
        known.remove(host);
    }

    private List<InetAddress> lookUp(String host) throws UnknownHostException {
        List<InetAddress> addresses = List.of(resolver.lookUp(host));
        synchronized (this) {
            known.remove(host);
            known.put(host, addresses);
            if (known.size() > MAX_NAMES) {
                known.remove(known.keySet().iterator().next());
            }
        }
        return addresses;
    }

    private synchronized CompletableFuture<Void> startLookup(String host) {
        if (!running.containsKey(host)) {
            SharedDaemonThreadFactory.newThread(() -> refresh(host), "epona-resolver")
                    .start();
            running.put(host, new CompletableFuture<>());
        }
        return running.get(host);
    }

    private void refresh(String host) {
        try {
            lookUp(host);
        } catch (UnknownHostException e) {
            // The last known addresses stay in use.
        } finally {
            synchronized (this) {
                running.remove(host).complete(null);
            }
        }
    }
}
