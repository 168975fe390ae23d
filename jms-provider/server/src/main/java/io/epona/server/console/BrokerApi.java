package io.epona.server.console;

import com.sun.management.UnixOperatingSystemMXBean;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.BuildVersion;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.monitor.DeploymentStatus;
import io.epona.server.monitor.HealthFinding;
import io.epona.server.monitor.ShardOverview;
import jakarta.jms.JMSException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The API handlers for the broker's status, connections and consumers. */
final class BrokerApi {
    HttpHandlerResponse overview(HttpHandlerRequest request) throws HttpException, JMSException {
        EponaAdmin admin = request.connection().admin();
        if (admin.shards().addresses().isEmpty()) {
            return overview(BrokerStatusSnapshot.of(admin));
        }
        DeploymentStatus deployment = DeploymentStatus.of(admin);
        request.missingShards().addAll(deployment.unreachable());
        Map<String, Object> overview = overview(
                BrokerStatusSnapshot.status(admin),
                deployment.destinationCount(),
                deployment.messageCount(),
                deployment.findings());
        overview.put("shards", deployment.shardFields());
        return HttpHandlerResponse.json(overview);
    }

    static HttpHandlerResponse overview(BrokerStatusSnapshot status) {
        return HttpHandlerResponse.json(overview(
                status.status(), status.destinations().size(), status.sum("messages"), HealthFinding.in(status)));
    }

    private static Map<String, Object> overview(
            Map<String, Object> status, long destinations, long messages, List<HealthFinding> findings) {
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("version", BuildVersion.text());
        overview.put("status", status);
        overview.put("process", processUsage());
        overview.put("destinations", destinations);
        overview.put("messages", messages);
        overview.put("findings", findings.stream().map(HealthFinding::fields).toList());
        return overview;
    }

    HttpHandlerResponse shards(HttpHandlerRequest request) throws HttpException, JMSException {
        return HttpHandlerResponse.json(
                ShardOverview.of(request.connection().admin()).fields());
    }

    /** The actual usage and limits of the process, from which the broker's budgets are derived. */
    private static Map<String, Object> processUsage() {
        Runtime runtime = Runtime.getRuntime();
        Map<String, Object> usage = new LinkedHashMap<>();
        usage.put("heapUsedBytes", runtime.totalMemory() - runtime.freeMemory());
        usage.put("heapMaxBytes", runtime.maxMemory());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            usage.put("openFiles", unix.getOpenFileDescriptorCount());
            usage.put("maxOpenFiles", unix.getMaxFileDescriptorCount());
        }
        return usage;
    }

    /** Responds with one connection, and its consumers as rows. */
    HttpHandlerResponse connection(HttpHandlerRequest request) throws HttpException, JMSException {
        String id = request.require("connection");
        EponaAdmin admin = request.connection().admin();
        Map<String, Object> connection = BrokerStatusSnapshot.rows(admin, "connection", id).stream()
                .findFirst()
                .orElseThrow(() -> new HttpException(HttpException.NOT_FOUND, "no such connection: connection=" + id));
        return HttpHandlerResponse.rows(rows -> {
            admin.forEachRow("consumers", "", consumer -> {
                if (consumer.get("connection").equals(connection.get("connection"))) {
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
