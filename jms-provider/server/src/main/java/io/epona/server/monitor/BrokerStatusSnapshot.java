package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.report.StatusRow;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a broker's reports. They are read one after another, so it is not atomic.
 *
 * @param statusColumns the status row as received, for output
 * @param cluster empty for a single broker
 * @param site empty without a second site
 */
public record BrokerStatusSnapshot(
        Map<String, Object> statusColumns,
        List<DestinationRow> destinations,
        List<ConsumerRow> slowConsumers,
        Optional<ClusterView> cluster,
        Optional<SiteRow> site) {
    /** Reads the reports from a broker. Blocks. */
    public static BrokerStatusSnapshot of(EponaAdmin admin) throws JMSException {
        return new BrokerStatusSnapshot(
                status(admin),
                BrokerReports.list(admin, ReportType.DESTINATIONS, ""),
                BrokerReports.list(admin, ReportType.SLOW_CONSUMERS, ""),
                ClusterReportReader.read(admin),
                site(admin));
    }

    /** Reads one shard's own reports. Blocks. */
    static BrokerStatusSnapshot of(Shards shards, int shard) throws JMSException {
        Map<String, Object> status = new LinkedHashMap<>();
        shards.forEachRow(shard, ReportType.STATUS.name(), "", status::putAll);
        return new BrokerStatusSnapshot(
                status,
                BrokerReports.list(shards, shard, ReportType.DESTINATIONS),
                BrokerReports.list(shards, shard, ReportType.SLOW_CONSUMERS),
                ClusterReportReader.of(BrokerReports.list(shards, shard, ReportType.CLUSTER)),
                BrokerReports.list(shards, shard, ReportType.SITE).stream().findFirst());
    }

    /** Reads the broker's status row, as received. Blocks. */
    public static Map<String, Object> status(EponaAdmin admin) throws JMSException {
        return BrokerReports.received(admin, ReportType.STATUS, "").getFirst();
    }

    /** Reads the status of the broker's site; empty if it has no second one. Blocks. */
    public static Optional<SiteRow> site(EponaAdmin admin) throws JMSException {
        return BrokerReports.list(admin, ReportType.SITE, "").stream().findFirst();
    }

    public StatusRow status() {
        return ReportType.STATUS.read(statusColumns);
    }

    /** The number in all destinations. */
    public long messageCount() {
        return destinations.stream().mapToLong(DestinationRow::messages).sum();
    }
}
