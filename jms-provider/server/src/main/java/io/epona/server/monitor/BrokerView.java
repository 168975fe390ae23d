package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a broker told of itself, at one time or shortly after one another. Rows have their values by name, as the manual lists
 * them.
 *
 * @param cluster empty for a single broker
 */
public record BrokerView(
        Map<String, Object> status,
        List<Map<String, Object>> destinations,
        List<Map<String, Object>> slowConsumers,
        Optional<ClusterView> cluster) {
    /** Asks a broker; blocks. */
    public static BrokerView of(EponaAdmin admin) throws JMSException {
        return new BrokerView(
                status(admin),
                rows(admin, "destinations", ""),
                rows(admin, "slowConsumers", ""),
                ClusterRows.read(admin));
    }

    /** The broker as a whole; blocks. */
    public static Map<String, Object> status(EponaAdmin admin) throws JMSException {
        return new LinkedHashMap<>(rows(admin, "status", "").get(0));
    }

    /** All rows of a report; blocks. */
    public static List<Map<String, Object>> rows(EponaAdmin admin, String report, String about) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.forEachRow(report, about, rows::add);
        return rows;
    }

    /** A number in a row; 0 if an older broker does not say it. */
    public static long number(Map<String, Object> row, String name) {
        return row.get(name) instanceof Long number ? number : 0;
    }

    /** What is so or not; not, if an older broker does not say it. */
    public static boolean is(Map<String, Object> row, String name) {
        return Boolean.TRUE.equals(row.get(name));
    }

    /** The sum over all destinations. */
    public long sum(String name) {
        return destinations.stream().mapToLong(row -> number(row, name)).sum();
    }
}
