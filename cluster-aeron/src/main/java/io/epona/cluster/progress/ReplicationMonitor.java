package io.epona.cluster.progress;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.consensus.CorrectedContext;
import io.epona.shaded.io.aeron.cluster.codecs.AppendPositionDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Collects the {@link PeerProgress} of the other members. Aeron does not expose the acknowledgements by which it
 * commits, so this subscribes to the consensus stream beside the consensus module. Heartbeats and acknowledgements are
 * small, and followers send each other nothing between elections, so it also probes every member with full-size
 * datagrams. Confined to the Raft thread.
 */
public final class ReplicationMonitor {
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final CorrectedContext module;
    private final AeronUdpSocketSelector sockets;
    private final int datagramLength;
    private final BooleanSupplier isProbing;
    private final Subscription consensus;

    private final FragmentHandler handler = this::onFragment;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendPositionDecoder ack = new AppendPositionDecoder();
    private final long unconfirmedNs;
    private final NanoClock clock;
    private long probeDueNs;

    /** By {@link Membership#id}. */
    private Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();

    private record Peer(MemberEndpoints address, FollowerProgress progress) {}

    /**
     * Subscribes; the subscription ends with the client.
     *
     * @param isProbing false only in a simulation that has no use for the echoes
     */
    public ReplicationMonitor(
            Aeron client,
            CorrectedContext module,
            NodeSettings settings,
            AeronUdpSocketSelector sockets,
            int datagramLength,
            BooleanSupplier isProbing) {
        clock = client.context().nanoClock();
        unconfirmedNs = PeerProgress.unconfirmed(clock.nanoTime());
        probeDueNs = clock.nanoTime();
        this.module = module;
        this.sockets = sockets;
        this.datagramLength = datagramLength;
        this.isProbing = isProbing;
        changeMembers(settings.peers(settings.membership().current()));
        consensus = client.addSubscription(
                module.consensusChannel() + "|endpoint=" + settings.own().consensus(), module.consensusStreamId());
    }

    /** Keeps the evidence of the members that stay. */
    public void changeMembers(Map<Integer, MemberEndpoints> byId) {
        Int2ObjectHashMap<Peer> next = new Int2ObjectHashMap<>();
        byId.forEach((id, address) -> next.put(id, knownOrNew(address)));
        peers = next;
        sockets.retainPeers(byId.values());
    }

    private Peer knownOrNew(MemberEndpoints address) {
        return peers.values().stream()
                .filter(peer -> peer.address().equals(address))
                .findFirst()
                .orElseGet(() -> new Peer(address, new FollowerProgress()));
    }

    /** Must be called in each duty cycle, or flow control would stall the consensus stream. */
    public void poll() {
        consensus.poll(handler, Integer.MAX_VALUE);
    }

    private void onFragment(DirectBuffer buffer, int offset, int length, Header frame) {
        header.wrap(buffer, offset);
        if (module.hears(frame.reservedValue())
                && header.schemaId() == AppendPositionDecoder.SCHEMA_ID
                && header.templateId() == AppendPositionDecoder.TEMPLATE_ID) {
            int follower = ack.wrapAndApplyHeader(buffer, offset, header).followerMemberId();
            Peer peer = peers.get(follower);
            if (peer != null) {
                peer.progress().onAck(ack.leadershipTermId(), ack.logPosition(), clock.nanoTime());
            }
        }
    }

    /** Sends the probes that are due, and returns the evidence so far. */
    public List<PeerProgress> update(long term, long logEnd) {
        long nowNs = clock.nanoTime();
        if (isProbing.getAsBoolean()) {
            sockets.pollFailoverPorts();
        }
        if (nowNs - probeDueNs >= 0) {
            probeDueNs = nowNs + PROBE_INTERVAL_NS;
            peers().forEach(this::probe);
        }
        return peers().mapToObj(id -> progressOf(id, term, logEnd, nowNs)).toList();
    }

    private void probe(int id) {
        if (isProbing.getAsBoolean()) {
            sockets.probe(peers.get(id).address().consensus(), datagramLength);
            sockets.probeFailoverPorts(peers.get(id).address(), datagramLength);
        }
    }

    private PeerProgress progressOf(int id, long term, long logEnd, long nowNs) {
        Peer peer = peers.get(id);
        long echoNs = sockets.echoNs(peer.address().consensus()).orElse(unconfirmedNs);
        long failoverEchoNs = sockets.failoverEchoNs(peer.address()).orElse(unconfirmedNs);
        return new PeerProgress(id, peer.progress().update(term, logEnd, nowNs), echoNs, failoverEchoNs);
    }

    private IntStream peers() {
        return peers.keySet().stream().mapToInt(Integer::intValue).sorted();
    }
}
