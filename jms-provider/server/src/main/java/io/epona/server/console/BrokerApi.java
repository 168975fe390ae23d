package io.epona.server.console;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import com.sun.management.UnixOperatingSystemMXBean;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.BuildVersion;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.monitor.DeploymentStatus;
import io.epona.server.monitor.HealthFinding;
import io.epona.server.monitor.ShardOverview;
import io.epona.server.monitor.SiteHealthFindings;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The API handlers for the broker's status, connections and consumers. */
final class BrokerApi {
    /** @param shards null for a broker that has none */
    private record Overview(
            String version,
            Map<String, Object> status,
            ProcessUsage process,
            long destinations,
            long messages,
            List<HealthFinding> findings,
            @Column(omit = IF_EMPTY) List<HealthFinding> warnings,
            @Column(omit = IF_NULL) List<Row> shards)
            implements Row {}

    private record Site(@Inline SiteRow site, List<HealthFinding> findings) implements Row {}

    /**
     * The actual usage and limits of the process, from which the broker's budgets are derived. Only Unix counts files.
     */
    private record ProcessUsage(
            long heapUsedBytes,
            long heapMaxBytes,
            @Column(omit = IF_NULL) Long openFiles,
            @Column(omit = IF_NULL) Long maxOpenFiles)
            implements Row {
        static ProcessUsage now() {
            Runtime runtime = Runtime.getRuntime();
            long usedBytes = runtime.totalMemory() - runtime.freeMemory();
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? new ProcessUsage(
                            usedBytes,
                            runtime.maxMemory(),
                            unix.getOpenFileDescriptorCount(),
                            unix.getMaxFileDescriptorCount())
                    : new ProcessUsage(usedBytes, runtime.maxMemory(), null, null);
        }
    }

    HttpHandlerResponse overview(HttpHandlerRequest request) throws HttpException, JMSException {
        EponaAdmin admin = request.connection().admin();
        if (admin.shards().addresses().isEmpty()) {
            return overview(BrokerStatusSnapshot.of(admin));
        }
        DeploymentStatus deployment = DeploymentStatus.of(admin);
        request.missingShards().addAll(deployment.unreachable());
        return HttpHandlerResponse.json(new Overview(
                BuildVersion.text(),
                BrokerStatusSnapshot.status(admin),
                ProcessUsage.now(),
                deployment.destinationCount(),
                deployment.messageCount(),
                deployment.findings(),
                deployment.queuesWithoutConsumers(),
                deployment.shardRows()));
    }

    static HttpHandlerResponse overview(BrokerStatusSnapshot status) {
        return HttpHandlerResponse.json(new Overview(
                BuildVersion.text(),
                status.statusColumns(),
                ProcessUsage.now(),
                status.destinations().size(),
                status.messageCount(),
                HealthFinding.in(status),
                HealthFinding.queuesWithoutConsumers(status),
                null));
    }

    HttpHandlerResponse shards(HttpHandlerRequest request) throws HttpException, JMSException {
        return HttpHandlerResponse.json(
                ShardOverview.of(request.connection().admin()).row());
    }

    /** A site that is not the primary responds too. */
    HttpHandlerResponse site(HttpHandlerRequest request) throws HttpException, JMSException {
        Optional<SiteRow> passive = request.passiveSite();
        SiteRow site = passive.isPresent()
                ? passive.get()
                : BrokerStatusSnapshot.site(request.connection().admin())
                        .orElseThrow(() -> new HttpException(HttpException.NOT_FOUND, "broker has no second site"));
        return HttpHandlerResponse.json(new Site(site, SiteHealthFindings.in(site)));
    }

    /** Responds with one connection, and its consumers as rows. */
    HttpHandlerResponse connection(HttpHandlerRequest request) throws HttpException, JMSException {
        String id = request.require("connection");
        EponaAdmin admin = request.connection().admin();
        Map<String, Object> connection = BrokerReports.received(admin, ReportType.CONNECTION, id).stream()
                .findFirst()
                .orElseThrow(() -> new HttpException(HttpException.NOT_FOUND, "no such connection: connection=" + id));
        String found = ReportType.CONNECTION.read(connection).summary().connection();
        return HttpHandlerResponse.rows(rows -> {
            admin.forEachRow(ReportType.CONSUMERS.name(), "", consumer -> {
                if (ReportType.CONSUMERS.read(consumer).connection().equals(found)) {
                    rows.accept(consumer);
                }
            });
            return Map.of("connection", connection);
        });
    }

    HttpHandlerResponse reload(HttpHandlerRequest request) throws HttpException, JMSException {
        request.connection().admin().reload();
        return HttpHandlerResponse.json(Map.of("reloaded", true));
    }

    HttpHandlerResponse close(HttpHandlerRequest request) throws HttpException, JMSException {
        String connection = request.require("connection");
        request.connection().admin().closeConnection(connection);
        return HttpHandlerResponse.json(Map.of("closed", connection));
    }
}
