package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a broker's reports. They are read one after another, so it is not atomic. Rows are keyed by the column
 * names in the manual.
 *
 * @param cluster empty for a single broker
 */
public record BrokerStatusSnapshot(
        Map<String, Object> status,
        List<Map<String, Object>> destinations,
        List<Map<String, Object>> slowConsumers,
        Optional<ClusterView> cluster) {
    /** Reads the reports from a broker. Blocks. */
    public static BrokerStatusSnapshot of(EponaAdmin admin) throws JMSException {
        return new BrokerStatusSnapshot(
                status(admin),
                rows(admin, "destinations", ""),
                rows(admin, "slowConsumers", ""),
                ClusterReportReader.read(admin));
    }

    /** Reads one shard's own reports. Blocks. */
    static BrokerStatusSnapshot of(Shards shards, int shard) throws JMSException {
        return new BrokerStatusSnapshot(
                new LinkedHashMap<>(rows(shards, shard, "status").get(0)),
                rows(shards, shard, "destinations"),
                rows(shards, shard, "slowConsumers"),
                ClusterReportReader.of(rows(shards, shard, "cluster")));
    }

    static List<Map<String, Object>> rows(Shards shards, int shard, String report) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        shards.forEachRow(shard, report, "", rows::add);
        return rows;
    }

    /** Reads the broker's status row. Blocks. */
    public static Map<String, Object> status(EponaAdmin admin) throws JMSException {
        return new LinkedHashMap<>(rows(admin, "status", "").get(0));
    }

    /** Reads all rows of a report. Blocks. */
    public static List<Map<String, Object>> rows(EponaAdmin admin, String report, String argument) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.forEachRow(report, argument, rows::add);
        return rows;
    }

    /** Returns a numeric column, or 0 if an older broker does not report it. */
    public static long number(Map<String, Object> row, String name) {
        return row.get(name) instanceof Long number ? number : 0;
    }

    /** Returns a boolean column, or false if an older broker does not report it. */
    public static boolean is(Map<String, Object> row, String name) {
        return Boolean.TRUE.equals(row.get(name));
    }

    /** The sum over all destinations. */
    public long sum(String name) {
        return destinations.stream().mapToLong(row -> number(row, name)).sum();
    }
}
