package io.epona.cluster.progress;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.codecs.AppendPositionDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.MessageHeaderDecoder;
import java.util.List;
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

    private final int node;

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
    private List<String> endpoints = List.of();
    private List<FollowerProgress> followers = List.of();

    /**
     * Subscribes; the subscription ends with the client.
     *
     * @param echoesProbes by member; an earlier release would count a full-size probe as a foreign datagram
     */
    public ReplicationMonitor(
            Aeron client,
            ConsensusModule.Context module,
            MemberList members,
            AeronUdpSocketSelector sockets,
            int datagramLength,
            IntPredicate echoesProbes) {
        clock = client.context().nanoClock();
        unconfirmedNs = PeerProgress.unconfirmed(clock.nanoTime());
        probeDueNs = clock.nanoTime();
        node = module.clusterMemberId();
        this.sockets = sockets;
        this.datagramLength = datagramLength;
        this.echoesProbes = echoesProbes;
        changeMembers(0, members);
        consensus = client.addSubscription(
                module.consensusChannel() + "|endpoint=" + endpoints.get(node), module.consensusStreamId());
    }

    /** Keeps the evidence of the members that stay. */
    public void changeMembers(long nextVersion, MemberList members) {
        List<String> next =
                members.addresses().stream().map(MemberEndpoints::consensus).toList();
        followers = next.stream()
                .map(endpoints::indexOf)
                .map(index -> index < 0 ? new FollowerProgress() : followers.get(index))
                .toList();
        endpoints = next;
        membershipVersion = nextVersion;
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
            if (follower >= 0 && follower < followers.size()) {
                followers.get(follower).onAck(ack.leadershipTermId(), ack.logPosition(), clock.nanoTime());
            }
        }
    }

    /** Sends the probes that are due, and returns the evidence so far. */
    public List<PeerProgress> update(long term, long logEnd) {
        long nowNs = clock.nanoTime();
        if (nowNs - probeDueNs >= 0) {
            probeDueNs = nowNs + PROBE_INTERVAL_NS;
            peers().filter(echoesProbes).forEach(peer -> sockets.probe(endpoints.get(peer), datagramLength));
        }
        return peers().mapToObj(peer -> new PeerProgress(
                        peer,
                        followers.get(peer).update(term, logEnd, nowNs),
                        sockets.echoNs(endpoints.get(peer)).orElse(unconfirmedNs)))
                .toList();
    }

    private IntStream peers() {
        return IntStream.range(0, endpoints.size()).filter(member -> member != node);
    }
}
