package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.monitor.BrokerStatusSnapshot;
import jakarta.jms.JMSException;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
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

    private record Reading(long readNs, List<Row> rows, Set<Integer> missingShards) {}

    /** A row of the report {@code destinations} with its rates, which are null until there is an earlier reading. */
    record Row(Map<String, Object> report, Double inRate, Double outRate) {
        String destination() {
            return report.get("destination").toString();
        }

        Object get(String column) {
            return switch (column) {
                case "inRate" -> inRate;
                case "outRate" -> outRate;
                default -> report.get(column);
            };
        }

        /** A copy, several times the size of the report's row. */
        Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>(report);
            fields.put("inRate", inRate);
            fields.put("outRate", outRate);
            return fields;
        }
    }

    /**
     * Returns the current destinations with their rates. Blocks.
     *
     * @param missingShards those of the request, to which the listing of {@code admin} adds
     */
    synchronized List<Row> read(EponaAdmin admin, Set<Integer> missingShards) throws JMSException {
        long nowNs = System.nanoTime();
        Reading former = latest.get();
        if (former != null && nowNs - former.readNs() <= FRESH_NS) {
            missingShards.addAll(former.missingShards());
            return former.rows();
        }
        Map<Object, Map<String, Object>> before = new HashMap<>();
        if (former != null && nowNs - former.readNs() < STALE_NS) {
            former.rows().forEach(row -> before.put(row.destination(), row.report()));
        }
        double seconds = former == null ? 1 : (nowNs - former.readNs()) / (double) TimeUnit.SECONDS.toNanos(1);
        List<Row> rows = new ArrayList<>();
        admin.forEachRow("destinations", "", row -> {
            // The counters of a shard that has come back are no traffic.
            Map<String, Object> known = former != null && former.missingShards().equals(missingShards)
                    ? before.get(row.get("destination"))
                    : null;
            rows.add(new Row(row, rate(row, known, "received", seconds), rate(row, known, "acknowledged", seconds)));
        });
        latest = new SoftReference<>(new Reading(nowNs, rows, Set.copyOf(missingShards)));
        return rows;
    }

    /** Returns null if there is no earlier reading. */
    private static Double rate(Map<String, Object> row, Map<String, Object> before, String name, double seconds) {
        if (before == null) {
            return null;
        }
        long change = Math.max(0, BrokerStatusSnapshot.number(row, name) - BrokerStatusSnapshot.number(before, name));
        return Math.round(TENTHS * change / seconds) / TENTHS;
    }
}
