package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import jakarta.jms.JMSException;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Computes the message rates of the destinations that one user can see, from consecutive readings of their counters.
 * The broker is queried at most once per second, however many requests there are. Thread-safe.
 */
final class DestinationRateTracker {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    /** An older reading is not used to compute rates. */
    private static final long STALE_NS = TimeUnit.SECONDS.toNanos(30);

    private static final double TENTHS = 10;

    /** Soft, because every login has its own reading, whose size grows with the number of destinations. */
    private SoftReference<Reading> latest = new SoftReference<>(null);

    private record Reading(long readNs, List<RatedDestination> rows, Set<Integer> missingShards) {}

    /**
     * A row of the report {@code destinations} as received, with its rates, which are null until there is an earlier
     * reading.
     */
    record RatedDestination(@Inline Map<String, Object> report, Double inRate, Double outRate) implements Row {
        String destination() {
            return get("destination").toString();
        }

        /** Returns the value of a column that a request names, without the cost of {@link #toMap}. */
        Object get(String column) {
            return switch (column) {
                case "inRate" -> inRate;
                case "outRate" -> outRate;
                default -> report.get(column);
            };
        }
    }

    /**
     * Returns the current destinations with their rates. Blocks.
     *
     * @param missingShards those of the request, to which the listing of {@code admin} adds
     */
    synchronized List<RatedDestination> read(EponaAdmin admin, Set<Integer> missingShards) throws JMSException {
        long nowNs = System.nanoTime();
        Reading former = latest.get();
        if (former != null && nowNs - former.readNs() <= FRESH_NS) {
            missingShards.addAll(former.missingShards());
            return former.rows();
        }
        Map<String, Map<String, Object>> before = new HashMap<>();
        if (former != null && nowNs - former.readNs() < STALE_NS) {
            former.rows().forEach(row -> before.put(row.destination(), row.report()));
        }
        double seconds = former == null ? 1 : (nowNs - former.readNs()) / (double) TimeUnit.SECONDS.toNanos(1);
        List<RatedDestination> rows = new ArrayList<>();
        admin.forEachRow(ReportType.DESTINATIONS.name(), "", report -> {
            DestinationRow now = ReportType.DESTINATIONS.read(report);
            // The counters of a shard that has come back are no traffic.
            Map<String, Object> known = former != null && former.missingShards().equals(missingShards)
                    ? before.get(now.destination())
                    : null;
            if (known == null) {
                rows.add(new RatedDestination(report, null, null));
            } else {
                DestinationRow then = ReportType.DESTINATIONS.read(known);
                rows.add(new RatedDestination(
                        report,
                        rate(now.received() - then.received(), seconds),
                        rate(now.acknowledged() - then.acknowledged(), seconds)));
            }
        });
        latest = new SoftReference<>(new Reading(nowNs, rows, Set.copyOf(missingShards)));
        return rows;
    }

    private static double rate(long change, double seconds) {
        return Math.round(TENTHS * Math.max(0, change) / seconds) / TENTHS;
    }
}
