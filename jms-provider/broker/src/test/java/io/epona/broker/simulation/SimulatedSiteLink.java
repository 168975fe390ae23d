package io.epona.broker.simulation;

import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.LogChunk;
import io.epona.broker.site.ShippedRecords;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.SiteCodecRoundTrip;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The connection over which one site polls another. Messages keep their order, but may be late, lost, repeated or
 * damaged.
 */
final class SimulatedSiteLink {

    private static final int MAX_RESPONSES = 4;

    private final SimulatedSite from;
    private final SimulatedSite to;
    private final Random random;
    private final Queue<Runnable> inTransit = new ArrayDeque<>();
    private UnaryOperator<LogChunk> alteration = UnaryOperator.identity();
    private int versionLimit = Integer.MAX_VALUE;
    private int maxPollMs = 100;
    private long pollNs;
    private long stalledUntilNs;
    private int faultPercent;
    private boolean areRequestsLost;
    private boolean areResponsesLost;

    /** The response that every request gets in place of a status. */
    private Optional<LinkFailure.Kind> refusal = Optional.empty();

    private long refusedNs;

    SimulatedSiteLink(SimulatedSite from, SimulatedSite to, Random random) {
        this.from = from;
        this.to = to;
        this.random = random;
    }

    /** The chance of each kind of fault, for each message. */
    void setFaultPercent(int percent) {
        faultPercent = percent;
    }

    void setMaxPollMs(int ms) {
        maxPollMs = ms;
        pollAtOnce();
    }

    void pollAtOnce() {
        pollNs = 0;
    }

    void cut(boolean losesRequests, boolean losesResponses) {
        areRequestsLost = losesRequests;
        areResponsesLost = losesResponses;
        refusal = Optional.empty();
    }

    /** Lasts until the next {@link #cut}. */
    void refuse(LinkFailure.Kind kind) {
        refusal = Optional.of(kind);
        refusedNs = from.loop.nowNs();
    }

    boolean isOpen() {
        return !areRequestsLost && from.loop.nowNs() >= stalledUntilNs && !areResponsesLost && refusal.isEmpty();
    }

    void stall(long ms) {
        stalledUntilNs = from.loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** Changes each chunk that has records. */
    void alter(UnaryOperator<LogChunk> newAlteration) {
        alteration = newAlteration;
    }

    /** Makes the other site's responses advertise at most this effects version, as if it ran an older release. */
    void limitVersion(int version) {
        versionLimit = version;
    }

    /** Delivers a message or sends a request; returns whether either was due. */
    boolean turn() {
        long nowNs = from.loop.nowNs();
        if (nowNs < stalledUntilNs || inTransit.isEmpty() && nowNs < pollNs) {
            return false;
        } else if (inTransit.isEmpty()) {
            pollNs = nowNs + TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(maxPollMs));
            from.call(agent -> {
                SiteRequest request = SiteCodecRoundTrip.of(agent.nextRequest());
                send(areRequestsLost, () -> respond(request));
            });
        } else {
            inTransit.remove().run();
        }
        return true;
    }

    private boolean isFault() {
        return random.nextInt(100) < faultPercent;
    }

    private void send(boolean isCut, Runnable delivery) {
        inTransit.add(isCut || isFault() ? this::fail : delivery);
        if (!isCut && isFault()) {
            inTransit.add(delivery);
        }
    }

    private void fail() {
        from.call(agent -> agent.onUnreachable(LinkFailure.silence("simulated")));
    }

    private void respond(SiteRequest request) {
        if (!to.hasAgent()) {
            fail();
        } else if (refusal.isPresent()) {
            long respondingMs = TimeUnit.NANOSECONDS.toMillis(from.loop.nowNs() - refusedNs);
            from.call(agent -> agent.onUnreachable(new LinkFailure(refusal.get(), "refused", respondingMs)));
            return;
        }
        to.call(agent -> respond(agent, () -> agent.onRequest(request), random.nextInt(MAX_RESPONSES)));
    }

    private void respond(SiteAgent agent, Supplier<SiteResponse> call, int furtherCount) {
        SiteResponse response = call.get();
        if (agent.parkIfAwaitingRead(() -> respond(agent, call, furtherCount))) {
            return;
        }
        send(response);
        if (furtherCount > 0 && hasMore(response)) {
            respond(
                    agent,
                    () -> agent.nextResponse(response.chunk().orElseThrow(), new ShippedRecords()),
                    furtherCount - 1);
        }
    }

    private static boolean hasMore(SiteResponse response) {
        return response.chunk().filter(LogChunk::hasMore).isPresent();
    }

    private void send(SiteResponse response) {
        SiteResponse arriving = SiteCodecRoundTrip.of(
                new SiteResponse(carry(response.status()), response.chunk().map(this::carry), response.refusal()));
        send(areResponsesLost, () -> {
            from.call(agent -> agent.onResponse(arriving));
            if (hasMore(arriving) && !from.status().problem().exists()) {
                pollNs = 0;
            }
        });
    }

    private SiteStatus carry(SiteStatus status) {
        return new SiteStatus(
                status.state(),
                status.phase(),
                status.mark(),
                status.markTimeMs(),
                Math.min(status.effectsVersion(), versionLimit),
                status.lag(),
                status.silentMs(),
                status.problem(),
                status.shard(),
                status.configuration(),
                status.logLength());
    }

    private LogChunk carry(LogChunk chunk) {
        if (chunk.length() == 0) {
            return chunk;
        }
        return isFault() ? damage(chunk) : alteration.apply(chunk);
    }

    /** Flips a bit of the records, or cuts them short. */
    LogChunk damage(LogChunk chunk) {
        byte[] records = new byte[chunk.length()];
        chunk.records().get(records);
        int offset = random.nextInt(records.length);
        records[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return withRecords(chunk, random.nextBoolean() ? records : Arrays.copyOf(records, offset), chunk.checksum());
    }

    static LogChunk withRecords(LogChunk chunk, byte[] records, int checksum) {
        return new LogChunk(
                chunk.start(),
                chunk.end(),
                chunk.bootstrapSequence(),
                ByteBuffer.wrap(records),
                checksum,
                chunk.hasMore());
    }
}
