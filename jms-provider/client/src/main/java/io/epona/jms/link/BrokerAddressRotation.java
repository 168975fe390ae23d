package io.epona.jms.link;

import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.transport.HostAddressCache;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The order in which the addresses of a URI are tried: each address of each host once per round. A round starts after
 * the address that was tried last, since that one has just failed, unless a leader is known at another. Event loop
 * only, except {@link #resolve}.
 */
final class BrokerAddressRotation {
    private final List<Host> hosts;
    /** The current host's addresses that have not been tried in this round. */
    private final ArrayDeque<InetSocketAddress> addresses = new ArrayDeque<>();

    private int hostIndex = -1;
    private int remainingHosts;
    private InetSocketAddress last;
    private boolean hasSeveralAddresses;

    /** The address with which this round starts; null for the one after {@link #last}. */
    private InetSocketAddress first;

    BrokerAddressRotation(List<Host> hosts) {
        this.hosts = hosts;
    }

    /** Returns all addresses of a host, or an unresolved one if its name has never resolved. Blocks; any thread. */
    static List<InetSocketAddress> resolve(Host host, HostAddressCache names) {
        try {
            return names.resolve(host.name()).stream()
                    .distinct()
                    .map(address -> new InetSocketAddress(address, host.port()))
                    .toList();
        } catch (UnknownHostException e) {
            return List.of(InetSocketAddress.createUnresolved(host.name(), host.port()));
        }
    }

    /** @param leader the last that was found among these hosts */
    void startRound(Optional<Leader> leader) {
        Optional<Leader> start = leader.filter(
                known -> hosts.contains(known.host()) && !known.address().equals(last));
        start.ifPresent(known -> hostIndex = hosts.indexOf(known.host()) - 1);
        first = start.map(Leader::address).orElse(null);
        addresses.clear();
        // A broker in this JVM has no host, and is tried once.
        remainingHosts = Math.max(1, hosts.size());
    }

    /** Skips the remaining addresses. */
    void endRound() {
        remainingHosts = 0;
        addresses.clear();
    }

    boolean isRoundOver() {
        return remainingHosts == 0 && addresses.isEmpty();
    }

    /** Whether the current host has an address left. */
    boolean hasAddress() {
        return !addresses.isEmpty();
    }

    /** Moves on to the next host, which the caller must resolve. */
    void nextHost() {
        remainingHosts--;
        hostIndex = (hostIndex + 1) % Math.max(1, hosts.size());
    }

    Host host() {
        return hosts.get(hostIndex);
    }

    /**
     * Takes the addresses of the current host. Those of the resolver's preferred IP version come first, and only they
     * count as different nodes: {@code localhost} has one of each version.
     */
    void onResolved(List<InetSocketAddress> all) {
        List<InetSocketAddress> preferred = new ArrayList<>(all);
        preferred.removeIf(address -> isIpv6(address) != isIpv6(all.get(0)));
        Collections.rotate(preferred, -(preferred.indexOf(last) + 1));
        hasSeveralAddresses = preferred.size() > 1;
        addresses.addAll(preferred);
        all.stream().filter(address -> !preferred.contains(address)).forEach(addresses::add);
        if (addresses.remove(first)) {
            addresses.addFirst(first);
        }
    }

    private static boolean isIpv6(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address;
    }

    InetSocketAddress nextAddress() {
        last = addresses.remove();
        return last;
    }

    /** Whether the URI leads to several nodes, as far as is known. */
    boolean areSeveral() {
        return hosts.size() > 1 || hasSeveralAddresses;
    }

    /** Whether the address that was taken last is a name that does not resolve. */
    boolean isNameUnknown() {
        return last != null && last.isUnresolved();
    }

    /** The address that was taken last, for error messages. */
    String describe() {
        String address = hasSeveralAddresses ? "/" + last.getAddress().getHostAddress() : "";
        return host().name() + address + ":" + host().port();
    }
}
