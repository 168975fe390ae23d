package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.SilenceClock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.transport.FrameLink;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Sends heartbeats on an idle link, and closes a link on which the broker has gone silent or is superseded. Event loop
 * only, unless stated.
 */
final class Heartbeats implements SilenceClock {
    private static final int SILENCE_LIMIT = 3;
    /** A link on which nothing arrives ends within fewer ticks. */
    private static final int PROOF_TICKS = 2 * (SILENCE_LIMIT + 1);

    /** The least silence for which a waiting call drops the socket, in probe intervals. */
    private static final int MIN_PROBE_LIMIT = 5;

    /** A message that was sent this long before the last read is taken to have arrived. */
    private static final long TRANSIT_NS = MIN_PROBE_LIMIT * PROBE_INTERVAL_NS;

    private final ClientLoop loop;
    private final FrameWriter writer;
    private final SiteTracker site;
    private ScheduledFuture<?> ticks;
    /** Null while there is no socket. */
    private volatile FrameLink link;
    /** When a caller was first seen waiting since the last read. Guarded by this. */
    private long waitingSinceNs;

    // The broker still had the connection at the first time. The second replaces it once the link has outlived it. The
    // last read cannot show that, since a process that was suspended reads old frames when it continues.
    private long contactNs;
    private long nextContactNs;
    private long tickCount;
    private long timeoutMs;

    /** Null unless there is a socket to a broker that answers probes. */
    private volatile Runnable probeTask;

    private long probedNs;

    /** The probes since the last read. Unlike a time, their number does not grow while this process is paused. */
    private int probeCount;

    Heartbeats(ClientLoop loop, FrameWriter writer, SiteTracker site) {
        this.site = site;
        this.loop = loop;
        this.waitingSinceNs = loop.nowNs();
        this.writer = writer;
    }

    void start(FrameReader reader, long intervalMs, boolean answersProbes) {
        stop();
        // A long heartbeat interval says that long stalls are normal.
        long probeLimit = Math.max(MIN_PROBE_LIMIT, TimeUnit.MILLISECONDS.toNanos(intervalMs / 2) / PROBE_INTERVAL_NS);
        probeTask = answersProbes ? () -> probe(reader, probeLimit) : null;
        probedNs = loop.nowNs();
        probeCount = 0;
        timeoutMs = SILENCE_LIMIT * intervalMs;
        link = reader.link();
        contactNs = loop.nowNs();
        nextContactNs = contactNs;
        // Tick twice per interval, so that the link is never idle for much longer than one interval.
        long periodMs = Math.max(1, intervalMs / 2);
        ticks = loop.scheduleWithFixedDelay(
                () -> tick(reader, TimeUnit.MILLISECONDS.toNanos(intervalMs)),
                periodMs,
                periodMs,
                TimeUnit.MILLISECONDS);
    }

    /** All callers share the start, so that closing many sessions one after the other waits once. Any thread. */
    @Override
    public synchronized long unresponsiveNs() {
        FrameLink current = link;
        long nowNs = loop.nowNs();
        if (current == null || current.lastReadNs() - waitingSinceNs >= 0) {
            waitingSinceNs = nowNs;
        }
        return nowNs - waitingSinceNs;
    }

    /** Any thread. */
    @Override
    public synchronized void onResponse() {
        FrameLink current = link;
        if (current != null) {
            waitingSinceNs = current.lastReadNs();
        }
    }

    /** For how long the broker may have been without this connection. It overestimates by a few heartbeats. */
    long absentMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - contactNs);
    }

    void stop() {
        link = null;
        probeTask = null;
        if (ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void tick(FrameReader reader, long intervalNs) {
        long nowNs = loop.nowNs();
        if (++tickCount % PROOF_TICKS == 0) {
            contactNs = nextContactNs;
            nextContactNs = nowNs;
        }
        long silentNs = nowNs - reader.link().lastReadNs();
        if (silentNs > SILENCE_LIMIT * intervalNs) {
            drop(reader, silentNs);
        } else if (site.refusal() != null) {
            stop();
            reader.end(site.refusal());
        } else if (nowNs - writer.lastFlushNs() >= intervalNs / 2) {
            writer.write(ConnectionFrameEncoder.heartbeat());
        }
    }

    /** Any thread. */
    @Override
    public void probe() {
        Runnable task = probeTask;
        if (task != null) {
            EventLoops.execute(loop, task);
        }
    }

    private void probe(FrameReader reader, long limit) {
        long nowNs = loop.nowNs();
        long silentNs = nowNs - reader.link().lastReadNs();
        long sinceProbeNs = nowNs - probedNs;
        // All waiting calls share one probe per interval. The margin allows for the jitter of their tasks.
        if (reader.link() != link || Math.min(silentNs, sinceProbeNs) < PROBE_INTERVAL_NS * 9 / 10) {
            return;
        }
        probeCount = silentNs < sinceProbeNs ? 1 : probeCount + 1;
        probedNs = nowNs;
        if (probeCount < limit || link.isSocketNeeded()) {
            writer.write(ConnectionFrameEncoder.heartbeat());
        } else {
            drop(reader, silentNs);
        }
    }

    /**
     * Whether a reconnect could cost the connection more than time. A paused broker is as silent as a dropped socket,
     * so the socket is then kept until the heartbeat timeout.
     */
    boolean needsSocket(EponaUri uri, Collection<ClientSession> sessions) {
        if (link == null) {
            return false;
        }
        int resumeMs = uri.option(UriOption.RESUME_TIMEOUT_MS);
        boolean givesUpSooner = resumeMs > 0 && resumeMs < timeoutMs && uri.option(UriOption.RESUME_FOREVER) == 0;
        long arrivedNs = link.lastReadNs() - TRANSIT_NS;
        return givesUpSooner || !sessions.stream().allMatch(session -> session.canReplaySends(arrivedNs));
    }

    /** Closes a silent link, unless it has ended, because another node has been elected. */
    void onSuccessor(FrameReader reader, Leader successor) {
        if (reader.link() == link) {
            drop(reader, "broker is silent, and another node leads its cluster: term=" + successor.term());
        }
    }

    private void drop(FrameReader reader, long silentNs) {
        long silentMs = TimeUnit.NANOSECONDS.toMillis(silentNs);
        drop(reader, "heartbeat timeout, nothing received from the broker: silentMs=" + silentMs);
    }

    private void drop(FrameReader reader, String reason) {
        stop();
        reader.end(new ErrorCodeAndText(ErrorCode.PEER_SILENT, reason));
        reader.link().drop();
    }
}
