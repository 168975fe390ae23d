package io.epona.jms.shard;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.link.AdminRequestSender.ReportPage;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.LookupRequests;
import io.epona.protocol.report.DuplicateDetectionRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Remembers for one connection which property each partitioned destination checks for duplicates. Thread-safe. */
final class DuplicateIdKeys {
    /**
     * The duplicate id property that is assumed while no shard can be asked. If that misroutes a message, the shard
     * rejects it.
     */
    private static final String DEFAULT_KEY = "JMS_Epona_DuplicateId";

    private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int CACHE_LIMIT = 10_000;

    private final Map<EponaDestination, Known> known = new ConcurrentHashMap<>();

    private record Known(String key, long readNs) {}

    /**
     * Returns the name of a destination's duplicate id property; empty if there is none.
     * Blocks for a round trip every few seconds. Session lock held.
     *
     * @param preferred the shard to ask if it is connected
     */
    String of(EponaDestination destination, SessionShards shards, int preferred) throws JMSException {
        Known last = known.get(destination);
        if (last != null && shards.lock().nowNs() - last.readNs() < MAX_AGE_NS) {
            return last.key();
        }
        int owners = shards.map().shardsOf(destination.name(), destination.isQueue());
        Optional<Integer> shard = Stream.concat(Stream.of(preferred), ShardSets.list(owners).stream())
                .filter(shards::isConnected)
                .findFirst();
        String key = shard.isEmpty() ? null : read(destination, shards, shard.get());
        if (key == null) {
            return last == null ? DEFAULT_KEY : last.key();
        } else if (known.size() >= CACHE_LIMIT) {
            known.clear();
        }
        known.put(destination, new Known(key, shards.lock().nowNs()));
        return key;
    }

    /** Asks a shard for a destination's duplicate id property. Returns null if the shard does not report it. */
    private static String read(EponaDestination destination, SessionShards shards, int shard) throws JMSException {
        ClientSession session = shards.on(shard);
        session.awaitOpenUnlessSilent(() -> !shards.isConnected(shard));
        String about = (destination.isQueue() ? "queue://" : "topic://") + destination.name();
        ReportPage page = session.administration()
                .tryCall(LookupRequests.inspect(ReportType.DUPLICATE_DETECTION.name(), about, 0, 1));
        if (page == null || page.rows().isEmpty()) {
            return null;
        }
        DuplicateDetectionRow row =
                ReportType.DUPLICATE_DETECTION.read(page.rows().get(0));
        return row.duplicateWindow() > 0 ? row.duplicateIdKey() : "";
    }
}
