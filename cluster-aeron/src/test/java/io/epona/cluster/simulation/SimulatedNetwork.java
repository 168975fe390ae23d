package io.epona.cluster.simulation;

import io.epona.cluster.base.MemberEndpoints;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Queues datagrams between hosts, and drops, holds and reorders them by link and by channel. Each member has ports of
 * its own.
 */
public final class SimulatedNetwork {
    /** For a fault that hits all of a member's ports. */
    public static final int ALL_CHANNELS = -1;

    private static final int FIRST_EPHEMERAL_PORT = 32_768;
    private static final int EPHEMERAL_PORTS = 28_000;
    private static final long MIN_LATENCY_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final List<MemberEndpoints> members;
    private final LongSupplier clock;
    private final Random random;
    private final int jitterNs;
    private final Map<InetSocketAddress, SimulatedSocket> sockets = new HashMap<>();
    private final Queue<Flight> flights =
            new PriorityQueue<>(Comparator.comparingLong(Flight::arrivalNs).thenComparingLong(Flight::number));
    private final List<Datagram> held = new ArrayList<>();
    private final List<LinkFault> faults = new ArrayList<>();
    private final Map<Integer, Integer> bufferLengths = new HashMap<>();
    private final Set<Integer> reportingDrops = new HashSet<>();
    private final Map<Integer, Offload> offloads = new HashMap<>();
    private final Set<Integer> strangers = new HashSet<>();

    /** Null unless {@link #changeIpVersion} was called. */
    private MemberEndpoints otherIpVersion;

    private int overflowCount;
    private int batchCount;
    private int joinCount;
    private final List<LinkFault> firewalls = new ArrayList<>();
    private long flightCount;
    private int bindCount;

    record Datagram(InetSocketAddress source, InetSocketAddress target, byte[] content) {}

    private record Flight(Datagram datagram, long arrivalNs, long number) {}

    /** How a host's kernel handles batches of datagrams. */
    public enum Offload {
        SUPPORTED,
        /** It has the socket options, but fails each batch. */
        REFUSED,
        ABSENT
    }

    /** What a faulty link does to a datagram. */
    public enum Effect {
        DROP,
        DROP_SOME,
        /** Delivers it when the link heals. */
        HOLD
    }

    /**
     * A fault of one direction of a link.
     *
     * @param channel the index among a member's ports, or {@link #ALL_CHANNELS}
     */
    public record LinkFault(int source, int target, int channel, Effect effect) {}

    public SimulatedNetwork(List<MemberEndpoints> members, LongSupplier clock, Random random) {
        this.members = members;
        this.clock = clock;
        this.random = random;
        jitterNs = (int) TimeUnit.MICROSECONDS.toNanos(new int[] {1, 200, 3_000}[random.nextInt(3)]);
    }

    InetSocketAddress bind(SimulatedSocket socket, int wanted) throws BindException {
        int port = wanted != 0 ? wanted : FIRST_EPHEMERAL_PORT + bindCount++ % EPHEMERAL_PORTS;
        InetSocketAddress address = new InetSocketAddress(socket.host.address, port);
        if (sockets.putIfAbsent(address, socket) != null) {
            throw new BindException("Address already in use");
        }
        return address;
    }

    /** Gives a host the socket buffers of Ubuntu's default, before its process starts. */
    public void limitBuffers(int node) {
        bufferLengths.put(node, 212_992);
    }

    /** Call it before the host's process starts. */
    public void setOffload(int node, Offload offload) {
        offloads.put(node, offload);
    }

    Offload offload(int node) {
        return offloads.getOrDefault(node, Offload.SUPPORTED);
    }

    void onBatchSent() {
        batchCount++;
    }

    void onJoined() {
        joinCount++;
    }

    /** The number of calls that have sent several datagrams. */
    public int batchCount() {
        return batchCount;
    }

    /** The number of datagrams that were read together with an earlier one. */
    public int joinCount() {
        return joinCount;
    }

    int bufferLength(int node) {
        return bufferLengths.getOrDefault(node, 4 << 20);
    }

    /** Counts an overflow if it returns false. */
    boolean fitsBuffer(int node, int length) {
        boolean fits = length <= bufferLength(node);
        overflowCount += fits ? 0 : 1;
        return fits;
    }

    /** The number of datagrams that a full socket has dropped. */
    public int overflowCount() {
        return overflowCount;
    }

    void unbind(InetSocketAddress address) {
        sockets.remove(address);
    }

    /** From now on, a host's calls fail where a link would {@link Effect#DROP} a datagram, as without a route. */
    public void reportDrops(int node) {
        reportingDrops.add(node);
    }

    /** From now on, a member's name leads to an address of another IP version than the sockets'. */
    public void changeIpVersion(int node) {
        otherIpVersion = members.get(node);
    }

    void requireIpVersion(int targetPort) {
        if (otherIpVersion != null && targetPort - channelOf(targetPort) == otherIpVersion.port()) {
            throw new UnsupportedAddressTypeException();
        }
    }

    /** Throws if the port is a member's, and the host has no route to that member. The port may be closed. */
    void requireRoute(int node, int targetPort) throws NoRouteToHostException {
        for (int target = 0; target < members.size() && reportingDrops.contains(node); target++) {
            int channel = targetPort - members.get(target).port();
            if (channel >= 0
                    && channel < MemberEndpoints.PORTS
                    && faults.contains(new LinkFault(node, target, ALL_CHANNELS, Effect.DROP))) {
                throw new NoRouteToHostException("No route to host");
            }
        }
    }

    /** When a datagram or a batch that is sent now arrives. */
    long drawArrivalNs() {
        return clock.getAsLong() + MIN_LATENCY_NS + random.nextInt(jitterNs);
    }

    void send(int sourceNode, InetSocketAddress source, InetSocketAddress to, byte[] content, long arrivalNs)
            throws NoRouteToHostException {
        requireRoute(sourceNode, to.getPort());
        SimulatedSocket target = sockets.get(to);
        if (target == null) {
            return;
        }
        Datagram datagram = new Datagram(source, to, content);
        int channel = Math.max(channelOf(source.getPort()), channelOf(to.getPort()));
        for (LinkFault fault : faults) {
            if (fault.source == sourceNode
                    && fault.target == target.host.node
                    && (fault.channel == ALL_CHANNELS || fault.channel == channel)
                    && (fault.effect != Effect.DROP_SOME || random.nextInt(4) == 0)) {
                if (fault.effect == Effect.HOLD) {
                    held.add(datagram);
                } else if (fault.effect == Effect.DROP && reportingDrops.contains(sourceNode)) {
                    throw new NoRouteToHostException("No route to host");
                }
                return;
            }
        }
        launch(datagram, arrivalNs);
    }

    private int channelOf(int port) {
        for (MemberEndpoints member : members) {
            if (port >= member.port() && port < member.port() + MemberEndpoints.PORTS) {
                return port - member.port();
            }
        }
        return ALL_CHANNELS;
    }

    private void launch(Datagram datagram, long arrivalNs) {
        flights.add(new Flight(datagram, arrivalNs, flightCount++));
    }

    /** Delivers what is due. */
    public void deliver() {
        while (nextArrivalNs() <= clock.getAsLong()) {
            Datagram datagram = flights.remove().datagram;
            SimulatedSocket target = sockets.get(datagram.target);
            if (target != null) {
                target.deliver(datagram);
            }
        }
    }

    public long nextArrivalNs() {
        return flights.isEmpty() ? Long.MAX_VALUE : flights.peek().arrivalNs;
    }

    public void add(LinkFault fault) {
        faults.add(fault);
    }

    /** Adds a fault to both directions of a link. */
    public void cut(int one, int other, int channel, Effect effect) {
        add(new LinkFault(one, other, channel, effect));
        add(new LinkFault(other, one, channel, effect));
    }

    /** Adds a fault to all links between these nodes and the others. */
    public void separate(List<Integer> side, int channel, Effect effect) {
        for (int other = 0; other < members.size(); other++) {
            for (int member : side.contains(other) ? List.<Integer>of() : side) {
                cut(member, other, channel, effect);
            }
        }
    }

    /** Drops the datagrams of one channel in both directions, until {@link #openFirewalls}. TCP passes. */
    public void block(int one, int other, int channel) {
        firewalls.add(new LinkFault(one, other, channel, Effect.DROP));
        firewalls.add(new LinkFault(other, one, channel, Effect.DROP));
        cut(one, other, channel, Effect.DROP);
    }

    public void openFirewalls() {
        faults.removeAll(firewalls);
        firewalls.clear();
    }

    /** Until the network heals, a node is one of another cluster, whose datagrams still pass. */
    public void estrange(int node) {
        strangers.add(node);
    }

    public boolean isStranger(int node) {
        return strangers.contains(node);
    }

    /** Whether a TCP connection between two members would work. */
    public boolean isConnected(int one, int other) {
        return !isStranger(one)
                && !isStranger(other)
                && faults.stream()
                        .filter(fault -> fault.channel == ALL_CHANNELS && fault.effect != Effect.DROP_SOME)
                        .noneMatch(fault -> fault.source == one && fault.target == other
                                || fault.source == other && fault.target == one);
    }

    public void heal() {
        faults.clear();
        strangers.clear();
        faults.addAll(firewalls);
        held.forEach(datagram -> launch(datagram, drawArrivalNs()));
        held.clear();
    }
}
