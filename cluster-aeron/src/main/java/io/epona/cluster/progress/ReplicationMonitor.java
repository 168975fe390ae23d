package io.epona.cluster.progress;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.codecs.AppendPositionDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Collects the {@link PeerProgress} of the other members. Aeron does not expose the acknowledgements by which it commits, so this
 * subscribes to the consensus stream beside the consensus module. Heartbeats and acknowledgements are small, and followers send
 * each other nothing between elections, so it also probes every member with full-size datagrams. Confined to the Raft thread.
 */
public final class ReplicationMonitor {
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AeronUdpSocketSelector sockets;
    private final int datagramLength;
    private final IntPredicate echoesProbes;
    private final Subscription consensus;

    private final FragmentHandler handler = this::onFragment;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendPositionDecoder ack = new AppendPositionDecoder();
    private final long unconfirmedNs;
    private final NanoClock clock;
    private long probeDueNs;
    private long membershipVersion;

    /** By {@link Membership#id}. */
    private Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();

    private record Peer(String endpoint, FollowerProgress progress) {}

    /**
     * Subscribes; the subscription ends with the client.
     *
     * @param echoesProbes by member; an earlier release would count a full-size probe as a foreign datagram
     */
    public ReplicationMonitor(
            Aeron client,
            ConsensusModule.Context module,
            NodeSettings settings,
            AeronUdpSocketSelector sockets,
            int datagramLength,
            IntPredicate echoesProbes) {
        clock = client.context().nanoClock();
        unconfirmedNs = PeerProgress.unconfirmed(clock.nanoTime());
        probeDueNs = clock.nanoTime();
        this.sockets = sockets;
        this.datagramLength = datagramLength;
        this.echoesProbes = echoesProbes;
        changeMembers(0, settings.peers(settings.membership().current()));
        consensus = client.addSubscription(
                module.consensusChannel() + "|endpoint=" + settings.own().consensus(), module.consensusStreamId());
    }

    /** Keeps the evidence of the members that stay. */
    public void changeMembers(long nextVersion, Map<Integer, MemberEndpoints> byId) {
        Int2ObjectHashMap<Peer> next = new Int2ObjectHashMap<>();
        byId.forEach((id, address) -> next.put(id, knownOrNew(address.consensus())));
        peers = next;
        membershipVersion = nextVersion;
    }

    private Peer knownOrNew(String endpoint) {
        return peers.values().stream()
                .filter(peer -> peer.endpoint().equals(endpoint))
                .findFirst()
                .orElseGet(() -> new Peer(endpoint, new FollowerProgress()));
    }

    /** Must be called in each duty cycle, or flow control would stall the consensus stream. */
    public void poll() {
        consensus.poll(handler, Integer.MAX_VALUE);
    }

    private void onFragment(DirectBuffer buffer, int offset, int length, Header frame) {
        header.wrap(buffer, offset);
        if (frame.reservedValue() == membershipVersion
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
        if (nowNs - probeDueNs >= 0) {
            probeDueNs = nowNs + PROBE_INTERVAL_NS;
            peers().filter(echoesProbes)
                    .forEach(peer -> sockets.probe(peers.get(peer).endpoint(), datagramLength));
        }
        return peers().mapToObj(peer -> new PeerProgress(
                        peer,
                        peers.get(peer).progress().update(term, logEnd, nowNs),
                        sockets.echoNs(peers.get(peer).endpoint()).orElse(unconfirmedNs)))
                .toList();
    }

    private IntStream peers() {
        return peers.keySet().stream().mapToInt(Integer::intValue).sorted();
    }
}
