package io.epona.system.simulation.world;

import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.LogChunk;
import io.epona.broker.site.ShippedRecords;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A broker or shard at two sites, and the link on which each polls the other. The link carries objects instead of
 * bytes.
 */
public final class SimulatedSitePair {
    private static final long TIMEOUT_NS = VirtualScheduler.ms(2_000);
    private static final long MIN_POLL_NS = VirtualScheduler.ms(5);

    /** Most of a trial's virtual time is idle, and frequent polls would take most of its real time. */
    private static final long MAX_POLL_NS = VirtualScheduler.ms(500);

    private static final int MAX_CHUNKS = 4;

    private final VirtualScheduler scheduler;
    private final long latencyNs;
    private final List<SimulatedSite> sites;
    private long partitionedUntilNs;
    private long unreliableUntilNs;

    /** Call before either broker's first start. The second starts as the standby. */
    public SimulatedSitePair(
            VirtualScheduler scheduler, SimulatedBroker first, SimulatedBroker second, long latencyNs) {
        this.scheduler = scheduler;
        this.latencyNs = latencyNs;
        sites = List.of(new SimulatedSite(scheduler, first, false), new SimulatedSite(scheduler, second, true));
        sites.forEach(site -> site.onEachProcess(process -> new Poller(site, process).poll()));
    }

    public List<SimulatedSite> sites() {
        return sites;
    }

    public SimulatedSite partnerOf(SimulatedSite site) {
        return sites.get(1 - sites.indexOf(site));
    }

    /** The first site that serves. */
    public Optional<SimulatedSite> primary() {
        return sites.stream().filter(site -> site.broker().isServing()).findFirst();
    }

    /** Whether one site serves, the other is its standby, and neither reports a problem. */
    public boolean isReplicating() {
        return primary()
                .filter(site -> {
                    SiteStatus standby = partnerOf(site).status();
                    return standby.role() == SiteRole.STANDBY
                            && standby.phase() == SitePhase.PASSIVE
                            && !standby.problem().exists()
                            && site.status().phase() == SitePhase.SERVING
                            && !site.status().problem().exists();
                })
                .isPresent();
    }

    /** Loses all messages for so long; 0 ends a partition. */
    public void partition(long durationNs) {
        partitionedUntilNs = scheduler.nowNs() + durationNs;
    }

    /** Loses, delays, repeats and damages some messages for so long. */
    public void disturb(long durationNs) {
        unreliableUntilNs = scheduler.nowNs() + durationNs;
    }

    private boolean isDisturbed() {
        return scheduler.nowNs() < unreliableUntilNs && scheduler.random().nextInt(6) == 0;
    }

    private void transmit(Runnable arrival) {
        if (scheduler.nowNs() >= partitionedUntilNs && !isDisturbed()) {
            scheduler.after(latencyNs + (isDisturbed() ? scheduler.random().nextLong(2 * TIMEOUT_NS) : 0), arrival);
        }
    }

    private SiteResponse mayDamage(SiteResponse response) {
        if (!hasRecords(response) || !isDisturbed()) {
            return response;
        }
        LogChunk chunk = response.chunk().orElseThrow();
        byte[] records = new byte[chunk.length()];
        chunk.records().get(records);
        records[scheduler.random().nextInt(records.length)] ^= 1;
        return new SiteResponse(
                response.status(),
                Optional.of(new LogChunk(
                        chunk.start(),
                        chunk.end(),
                        chunk.bootstrapSequence(),
                        ByteBuffer.wrap(records),
                        chunk.checksum(),
                        chunk.hasMore())),
                response.refusal());
    }

    private static boolean hasRecords(SiteResponse response) {
        return response.chunk().filter(chunk -> chunk.length() > 0).isPresent();
    }

    /** The requests of one process, one at a time. */
    private final class Poller {
        private final SimulatedSite site;
        private final SimulatedSite partner;
        private final SimulatedProcess process;
        private long exchange;
        private long delayNs = MIN_POLL_NS;

        Poller(SimulatedSite site, SimulatedProcess process) {
            this.site = site;
            this.partner = partnerOf(site);
            this.process = process;
        }

        void poll() {
            long own = exchange;
            process.after(
                    TIMEOUT_NS, () -> end(own, false, agent -> agent.onUnreachable(LinkFailure.silence("timeout"))));
            site.call(agent -> {
                SiteRequest request = agent.nextRequest();
                transmit(() -> onRequest(own, request));
            });
        }

        private void onRequest(long own, SiteRequest request) {
            if (!partner.broker().isRunning()) {
                transmit(() -> end(own, false, agent -> agent.onUnreachable(LinkFailure.silence("refused"))));
            }
            partner.call(agent -> respond(own, agent, () -> agent.onRequest(request), new ArrayList<>()));
        }

        private void respond(long own, SiteAgent agent, Supplier<SiteResponse> call, List<SiteResponse> responses) {
            SiteResponse last = call.get();
            if (agent.parkIfAwaitingRead(() -> partner.call(_ -> respond(own, agent, call, responses)))) {
                return;
            }
            responses.add(last);
            if (responses.size() < MAX_CHUNKS
                    && last.chunk().filter(LogChunk::hasMore).isPresent()) {
                respond(
                        own,
                        agent,
                        () -> agent.nextResponse(last.chunk().orElseThrow(), new ShippedRecords()),
                        responses);
                return;
            } else if (isDisturbed()) {
                responses.add(last);
            }
            responses.replaceAll(SimulatedSitePair.this::mayDamage);
            transmit(() -> end(own, hasRecords(responses.getFirst()), asking -> responses.forEach(asking::onResponse)));
        }

        private void end(long own, boolean isBusy, Consumer<SiteAgent> outcome) {
            if (own == exchange && process.isAlive()) {
                exchange++;
                site.call(outcome);
                delayNs = isBusy ? MIN_POLL_NS : Math.min(MAX_POLL_NS, 2 * delayNs);
                process.after(delayNs, this::poll);
            }
        }
    }
}
