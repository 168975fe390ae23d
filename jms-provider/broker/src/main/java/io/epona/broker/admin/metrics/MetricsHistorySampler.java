package io.epona.broker.admin.metrics;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.users.PermissionScope;
import io.epona.journal.Journal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Samples the counters of the broker and of a bounded number of destinations at a fixed interval. It costs nothing
 * until it is {@linkplain #start started}. Event loop only.
 *
 * <p>A destination gets a series once it has messages or consumers, while there is room. One that a user asks for
 * replaces the one that was asked for least recently.
 */
public final class MetricsHistorySampler {
    private static final int MAX_DESTINATIONS = 100;
    /** The destinations visited in one turn of the event loop, so that very many do not delay sends. */
    private static final int SLICE = 1_000;

    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final Journal journal;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    /** In access order. */
    private final Map<PermissionScope, TrafficSeries> byDestination = new LinkedHashMap<>(16, 0.75f, true);

    /** Null until started. */
    private TrafficSeries total;

    private FsyncInterval.Reader syncs;
    private long intervalMs;
    private BrokerEventLoop.Timer timer = () -> {};

    public MetricsHistorySampler(
            DestinationRegistry destinations,
            SentMessageRouter router,
            MessageRemover removal,
            DeliveryStatistics statistics,
            Journal journal,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.destinations = destinations;
        this.router = router;
        this.removal = removal;
        this.statistics = statistics;
        this.journal = journal;
        this.loop = loop;
        this.clock = clock;
    }

    /** Starts sampling, or changes the interval. */
    public void start(long newIntervalMs) {
        intervalMs = newIntervalMs;
        if (total == null) {
            total = new TrafficSeries(totals(0), loop.nanoTime());
            syncs = new FsyncInterval.Reader(journal.syncTimes());
        }
        timer.cancel();
        timer = loop.schedule(intervalMs, this::beginScan);
    }

    private void beginScan() {
        List<MessageQueue> queues = new ArrayList<>(destinations.queues());
        destinations.topics().forEach(topic -> queues.addAll(topic.ownSubscriptions()));
        // Before the scan adds destinations, whose first interval would otherwise have no length.
        sampleDestinations();
        scan(queues, 0, 0);
    }

    /** Sums the depths and finds active destinations, a slice at a time. */
    private void scan(List<MessageQueue> queues, int start, long messagesSoFar) {
        int end = Math.min(queues.size(), start + SLICE);
        long messages = messagesSoFar;
        for (MessageQueue queue : queues.subList(start, end)) {
            messages += queue.messageCount();
            if (byDestination.size() < MAX_DESTINATIONS && (queue.messageCount() > 0 || queue.consumerCount() > 0)) {
                String name = queue.fullName().destination();
                track(queue.fullName().isTopic() ? PermissionScope.topic(name) : PermissionScope.queue(name));
            }
        }
        long sum = messages;
        if (end < queues.size()) {
            timer = loop.schedule(1, () -> scan(queues, end, sum));
        } else {
            total.add(totals(sum), syncs.next(), clock.time(), loop.nanoTime());
            timer = loop.schedule(intervalMs, this::beginScan);
        }
    }

    private void sampleDestinations() {
        long nowMs = clock.time();
        long nowNs = loop.nanoTime();
        byDestination.entrySet().removeIf(entry -> {
            TrafficCounters counters = read(entry.getKey());
            if (counters != null) {
                entry.getValue().add(counters, FsyncInterval.NONE, nowMs, nowNs);
            }
            return counters == null
                    || byDestination.size() == MAX_DESTINATIONS
                            && entry.getValue().isIdle();
        });
    }

    private TrafficCounters totals(long messages) {
        long removed = removal.removedCount();
        return new TrafficCounters(
                router.appender().publishedCount(), statistics.all().acknowledged(removed), messages);
    }

    /** Returns null if the destination does not exist. */
    private TrafficCounters read(PermissionScope destination) {
        if (destination.kind() == PermissionScope.Kind.TOPIC) {
            Topic topic = destinations.findTopic(destination.name());
            return topic == null ? null : TrafficCounters.of(topic, statistics);
        }
        MessageQueue queue = destinations.findQueue(destination.name());
        return queue == null ? null : TrafficCounters.of(queue, statistics);
    }

    private void track(PermissionScope destination) {
        TrafficCounters counters = byDestination.containsKey(destination) ? null : read(destination);
        if (counters != null) {
            if (byDestination.size() == MAX_DESTINATIONS) {
                byDestination.remove(byDestination.keySet().iterator().next());
            }
            byDestination.put(destination, new TrafficSeries(counters, loop.nanoTime()));
        }
    }

    boolean isStarted() {
        return total != null;
    }

    /**
     * Returns the series of the broker or of a destination, which is sampled from now on; null if it does not exist.
     */
    TrafficSeries series(PermissionScope scope) {
        if (scope.kind() == PermissionScope.Kind.BROKER) {
            return total;
        }
        track(scope);
        return read(scope) == null ? null : byDestination.get(scope);
    }
}
