package io.epona.jms.link;

import io.epona.protocol.EponaUri;
import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.tls.ClientTls;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Takes part in a {@link LeaderSearch} while the broker of one connection attempt or link is silent. It closes nothing,
 * so a broker that only pauses keeps its clients. Event loop only.
 */
final class LeaderWatch {
    private final SharedClientEventLoop.Lease lease;
    private final EponaUri uri;
    private final InetSocketAddress address;
    private final LongSupplier heardNs;
    private final long limitNs;
    private final Predicate<Leader> isBetter;
    private final Consumer<Leader> onFound;
    private final LeaderSearch.Listener listener = this::onLeaders;
    private ScheduledFuture<?> timer;

    /** Null unless it takes part. */
    private LeaderSearch search;

    /** Connections with equal keys share a search. */
    record SearchKey(List<Host> hosts, ClientTls tls) {}

    /**
     * Starts to watch.
     *
     * @param address of the broker
     * @param heardNs when the silence began
     * @param limitMs after how much silence it searches
     * @param onFound gets the first leader that is better; the watch has stopped then
     */
    LeaderWatch(
            SharedClientEventLoop.Lease lease,
            EponaUri uri,
            InetSocketAddress address,
            LongSupplier heardNs,
            long limitMs,
            Predicate<Leader> isBetter,
            Consumer<Leader> onFound) {
        this.lease = lease;
        this.uri = uri;
        this.address = address;
        this.heardNs = heardNs;
        this.isBetter = isBetter;
        this.onFound = onFound;
        limitNs = TimeUnit.MILLISECONDS.toNanos(limitMs);
        awaitSilence();
    }

    private long remainingNs() {
        return limitNs - (lease.loop().nowNs() - heardNs.getAsLong());
    }

    private void awaitSilence() {
        timer = lease.loop().schedule(this::onTimer, Math.max(0, remainingNs()), TimeUnit.NANOSECONDS);
    }

    private void onTimer() {
        if (remainingNs() > 0) {
            awaitSilence();
        } else {
            search = lease.searches().computeIfAbsent(key(), absent -> new LeaderSearch(uri, lease));
            search.add(listener, address);
        }
    }

    private SearchKey key() {
        return new SearchKey(uri.hosts(), uri.tls());
    }

    private void onLeaders(List<Leader> leaders) {
        if (remainingNs() > 0) {
            stop();
            awaitSilence();
            return;
        }
        leaders.stream().filter(isBetter).findFirst().ifPresent(leader -> {
            stop();
            onFound.accept(leader);
        });
    }

    /** Idempotent. */
    void stop() {
        timer.cancel(false);
        LeaderSearch left = search;
        search = null;
        if (left != null && left.remove(listener)) {
            lease.searches().remove(key());
        }
    }
}
