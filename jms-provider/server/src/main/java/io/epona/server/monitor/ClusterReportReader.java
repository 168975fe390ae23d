package io.epona.server.monitor;

import static io.epona.server.monitor.BrokerStatusSnapshot.is;
import static io.epona.server.monitor.BrokerStatusSnapshot.number;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the leader's view of its cluster from the report {@code cluster}. */
public final class ClusterReportReader {
    private ClusterReportReader() {}

    /** Blocks. Empty for a single broker, and for a release that has no such report. */
    public static Optional<ClusterView> read(EponaAdmin admin) throws JMSException {
        List<Map<String, Object>> rows;
        try {
            rows = BrokerStatusSnapshot.rows(admin, "cluster", "");
        } catch (JMSException e) {
            if (ErrorCode.NOT_SUPPORTED.label().equals(e.getErrorCode())) {
                return Optional.empty();
            }
            throw e;
        }
        return of(rows);
    }

    static Optional<ClusterView> of(List<Map<String, Object>> rows) {
        return rows.isEmpty() ? Optional.empty() : Optional.of(view(rows));
    }

    private static ClusterView view(List<Map<String, Object>> rows) {
        Map<String, Object> first = rows.get(0);
        return new ClusterView(
                (int) number(first, "reportedBy"),
                number(first, "clusterId"),
                rows.stream().map(ClusterReportReader::member).toList(),
                new ClusterView.Counters(
                        number(first, "elections"),
                        number(first, "resyncs"),
                        number(first, "droppedDatagrams"),
                        number(first, "resyncCopiedBytes"),
                        number(first, "resyncTotalBytes")),
                // Earlier releases lack this column.
                rows.stream().collect(Collectors.toMap(row -> (int) number(row, "node"), row ->
                        (Long) row.getOrDefault("clockOffsetMs", 0L))));
    }

    private static ClusterView.Member member(Map<String, Object> row) {
        return new ClusterView.Member(
                (int) number(row, "node"),
                row.get("address").toString(),
                role(row.get("role")),
                number(row, "term"),
                number(row, "logPosition"),
                number(row, "silentMs"),
                (int) number(row, "supportedEffectsVersion"),
                (int) number(row, "effectsVersion"),
                is(row, "encrypted"),
                row.get("alarm").toString(),
                // Earlier releases lack these three columns.
                (Long) row.getOrDefault("lagMs", 0L),
                Arrays.stream(row.getOrDefault("echoAgesMs", "").toString().split(","))
                        .filter(age -> !age.isEmpty())
                        .map(age -> age.split("="))
                        .collect(Collectors.toMap(age -> Integer.valueOf(age[0]), age -> Long.valueOf(age[1]))),
                row.getOrDefault("reloadError", "").toString());
    }

    /** A role that a later release has added must not count towards the quorum. */
    private static Role role(Object label) {
        return Arrays.stream(Role.values())
                .filter(role -> role.label().equals(label))
                .findFirst()
                .orElse(Role.STARTING);
    }
}
