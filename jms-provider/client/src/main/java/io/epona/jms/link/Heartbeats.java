package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.SilenceClock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.FrameLink;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends heartbeats on an idle link, and closes a link on which the broker has gone silent or is superseded. Event loop
 * only, unless stated.
 */
final class Heartbeats implements SilenceClock {
    private static final int SILENCE_LIMIT = 3;

    private final ClientLoop loop;
    private final FrameWriter writer;
    private final SiteTracker site;
    private ScheduledFuture<?> ticks;
    /** Null while there is no socket. */
    private volatile FrameLink link;
    /** When a caller was first seen waiting since the last read. Guarded by this. */
    private long waitingSinceNs;

    Heartbeats(ClientLoop loop, FrameWriter writer, SiteTracker site) {
        this.site = site;
        this.loop = loop;
        this.waitingSinceNs = loop.nowNs();
        this.writer = writer;
    }

    void start(FrameReader reader, long intervalMs) {
        stop();
        link = reader.link();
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

    void stop() {
        link = null;
        if (ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void tick(FrameReader reader, long intervalNs) {
        long nowNs = loop.nowNs();
        long silentNs = nowNs - reader.link().lastReadNs();
        if (silentNs > SILENCE_LIMIT * intervalNs) {
            stop();
            long silentMs = TimeUnit.NANOSECONDS.toMillis(silentNs);
            reader.end(new ErrorCodeAndText(
                    ErrorCode.PEER_SILENT,
                    "heartbeat timeout, nothing received from the broker: silentMs=" + silentMs));
            reader.link().drop();
        } else if (site.refusal() != null) {
            stop();
            reader.end(site.refusal());
        } else if (nowNs - writer.lastFlushNs() >= intervalNs / 2) {
            writer.write(ConnectionFrameEncoder.heartbeat());
        }
    }
}
