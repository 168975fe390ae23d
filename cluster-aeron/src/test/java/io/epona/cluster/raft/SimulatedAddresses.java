package io.epona.cluster.raft;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The IP addresses of the machines, and what each machine's name server says about them. All are loopback addresses,
 * so that a node finds that it can bind its own.
 */
final class SimulatedAddresses {
    private static final long MAX_LATENESS_NS = TimeUnit.SECONDS.toNanos(10);

    private final List<String> hosts;
    private final LongSupplier clock;
    private final InetAddress[] current;
    private final InetAddress[] former;

    /** By a moved machine and then by an asking one: until when the name leads to the former address. */
    private final long[][] lateUntilNs;

    private final Set<InetAddress> strangers = new HashSet<>();
    private int usedCount;

    SimulatedAddresses(List<MemberEndpoints> members, LongSupplier clock) {
        this.clock = clock;
        hosts = members.stream().map(MemberEndpoints::host).toList();
        current = hosts.stream()
                .map(host -> HostAddressCache.isAddress(host) ? parse(host) : unused())
                .toArray(InetAddress[]::new);
        former = current.clone();
        lateUntilNs = new long[hosts.size()][hosts.size()];
    }

    private static InetAddress parse(String address) {
        return new InetSocketAddress(address, 0).getAddress();
    }

    /** Looks a member up as a node does before each call, but on this thread, so that a trial repeats exactly. */
    static InetAddress lookUp(MemberEndpoints member, NodeSettings settings, ClusterSocketFactory sockets)
            throws UnknownHostException {
        settings.names().forget(member.host());
        return sockets.dnsCache().refresh(member.host());
    }

    InetAddress of(int machine) {
        return current[machine];
    }

    InetAddress unused() {
        return parse("127.0.1." + ++usedCount);
    }

    HostAddressCache nameServerOf(int asking) {
        return new HostAddressCache(host -> {
            int machine = hosts.indexOf(host);
            boolean isLate = clock.getAsLong() < lateUntilNs[machine][asking];
            return new InetAddress[] {isLate ? former[machine] : current[machine]};
        });
    }

    /** Gives a machine that is down a new address. A node of another cluster may take the former one. */
    void move(int machine, Random random) {
        former[machine] = current[machine];
        current[machine] = unused();
        Arrays.setAll(
                lateUntilNs[machine],
                asking -> asking == machine ? 0 : clock.getAsLong() + random.nextLong(MAX_LATENESS_NS));
        if (random.nextBoolean()) {
            strangers.add(former[machine]);
        }
    }

    boolean hasStranger(InetAddress address) {
        return strangers.contains(address);
    }
}
