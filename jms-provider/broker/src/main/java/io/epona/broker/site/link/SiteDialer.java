package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.LogChunk;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Sends this site's requests to the other site, and passes the responses to the agent. Runs on its own thread until
 * that is interrupted.
 */
final class SiteDialer implements Runnable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteDialer.class);
    /** The time limit of the first attempt to reach the other site, for which a starting primary waits. */
    private static final long FIRST_ATTEMPT_MS = 3_000;

    private static final long BUSY_MS = 20;
    private static final long IDLE_MS = 100;
    private static final long SLOW_MS = 1_000;

    private final LocalSite site;
    private final SiteEndpoint partner;
    private final LinkThreads threads;
    /**
     * The end of the period of frequent requests after records have arrived. Only a later request can acknowledge them,
     * once they are durable.
     */
    private Deadline busyUntil = Deadline.in(0);

    /** Since when the other site has been responding without a status. */
    private OptionalLong respondingNs = OptionalLong.empty();

    SiteDialer(LocalSite site, SiteEndpoint partner, LinkThreads threads) {
        this.site = site;
        this.partner = partner;
        this.threads = threads;
    }

    @Override
    public void run() {
        long pauseMs = 0;
        while (LinkThreads.pause(pauseMs)) {
            try (SiteConnection connection = connect()) {
                while (!Thread.currentThread().isInterrupted()) {
                    SiteRequest request = site.nextRequest();
                    SiteResponse last = connection.replicate(request, this::onResponse);
                    long delayMs = delayMs(request, last, site.lastStatus(), !busyUntil.hasPassed());
                    pause(delayMs, request.status().phase());
                }
            } catch (NoAgentException | InterruptedIOException _) {
                pauseMs = BUSY_MS;
            } catch (ProtocolException | SSLException | RequestRejectedException e) {
                LOGGER.warn("connection to the other site has failed: partner={} cause={}", partner, e.getMessage());
                onFailure(SiteConnection.kindOf(e), String.valueOf(e.getMessage()));
                pauseMs = SLOW_MS;
            } catch (IOException e) {
                onFailure(SiteConnection.kindOf(e), String.valueOf(e.getMessage()));
                pauseMs = IDLE_MS;
            }
        }
    }

    private SiteConnection connect() throws InterruptedIOException {
        try (AgentSearch search = new AgentSearch(partner, threads)) {
            // A site that is in a failover may be the primary, which is worth the wait.
            Optional<SiteConnection> found =
                    search.await(Deadline.in(FIRST_ATTEMPT_MS), failure -> !(failure instanceof NoAgentException));
            while (found.isEmpty()) {
                onFailure(search.failureKind(), search.describeFailures());
                found = search.await(Deadline.in(SLOW_MS), _ -> false);
            }
            return found.get();
        }
    }

    private void onFailure(LinkFailure.Kind kind, String reason) {
        long nowNs = System.nanoTime();
        respondingNs =
                kind == LinkFailure.Kind.SILENCE ? OptionalLong.empty() : OptionalLong.of(respondingNs.orElse(nowNs));
        site.onUnreachable(
                new LinkFailure(kind, reason, TimeUnit.NANOSECONDS.toMillis(nowNs - respondingNs.orElse(nowNs))));
    }

    private void onResponse(SiteResponse response) {
        respondingNs = OptionalLong.empty();
        site.onResponse(response);
        if (response.chunk().filter(chunk -> chunk.length() > 0).isPresent()) {
            busyUntil = Deadline.in(IDLE_MS);
        }
    }

    /** The pause before the next request, given this site's status after the last response. */
    static long delayMs(SiteRequest request, SiteResponse last, SiteStatus own, boolean isBusy) {
        if (last.refusal().exists() || last.chunk().isPresent() && own.problem().stopsReplication()) {
            return SLOW_MS;
        } else if (own.phase() == SitePhase.WAITING) {
            return IDLE_MS;
        } else if (request.fetch().isEmpty()) {
            return own.role() != SiteRole.NONE && own.phase().isTransient() ? BUSY_MS : SLOW_MS;
        } else if (last.chunk().filter(LogChunk::hasMore).isPresent()) {
            return 0;
        }
        return last.status().phase().isTransient() || isBusy ? BUSY_MS : IDLE_MS;
    }

    /**
     * Sleeps until the next request. It returns early if the phase changes or this follower begins to shut down, since
     * the other site must learn of that.
     */
    private void pause(long durationMs, SitePhase reported) {
        for (long leftMs = durationMs; leftMs > 0; leftMs -= IDLE_MS) {
            if (!LinkThreads.pause(Math.min(leftMs, IDLE_MS))
                    || site.lastStatus().phase() != reported
                    || site.isLingering()) {
                return;
            }
        }
    }
}
