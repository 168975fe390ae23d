package io.epona.server.http;

import io.epona.server.monitor.ProcessMetrics;
import io.epona.server.monitor.PrometheusCollector;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Serves the Prometheus scrape endpoint. */
final class PrometheusMetricsHandler implements HttpRequestHandler {
    /** Each destination adds fifteen time series, even if it is idle. */
    private static final int DEFAULT_DESTINATIONS = 100;

    private static final int MAX_DESTINATIONS = 1_000_000;
    private static final int OK = 200;

    private final ExpositionFormats formats = ExpositionFormats.init();
    private final LocalNodeState local;
    private final ProcessMetrics process;
    private final boolean isAuthenticating;

    /** @param isAuthenticating whether the caller must be a monitor; otherwise everyone is served */
    PrometheusMetricsHandler(LocalNodeState local, ProcessMetrics process, boolean isAuthenticating) {
        this.local = local;
        this.process = process;
        this.isAuthenticating = isAuthenticating;
    }

    HttpRoute route() {
        return new HttpRoute("GET", "/metrics", this, HttpRouteCategory.METRICS);
    }

    @Override
    public HttpHandlerResponse handle(HttpHandlerRequest request) throws HttpException, JMSException {
        int limit = request.number("destinations", DEFAULT_DESTINATIONS, MAX_DESTINATIONS);
        ExpositionFormatWriter writer = MetricsFormatNegotiation.prefersOpenMetrics(request.header("Accept"))
                ? formats.getOpenMetricsTextFormatWriter()
                : formats.getPrometheusTextFormatWriter();
        List<MetricSnapshot> all = new ArrayList<>(collect(request, limit));
        all.addAll(process.collect());
        MetricSnapshots metrics = new MetricSnapshots(all);
        return new HttpHandlerResponse(
                OK, writer.getContentType(), out -> writer.write(out, metrics), Map.of("Vary", "Accept"));
    }

    private List<MetricSnapshot> collect(HttpHandlerRequest request, int limit) throws HttpException, JMSException {
        try {
            HttpUserBrokerConnection connection =
                    isAuthenticating ? request.loginWithoutRouting() : request.loginAsMonitor();
            List<MetricSnapshot> metrics = new ArrayList<>(PrometheusCollector.of(connection.admin(), limit));
            local.view().map(PrometheusCollector::of).ifPresent(metrics::addAll);
            return metrics;
        } catch (HttpException | JMSException e) {
            // Checked afterwards, because the node may lose the leadership during the scrape.
            if (!local.isPassive()) {
                throw e;
            }
            if (isAuthenticating) {
                request.requireMonitor();
            }
            List<MetricSnapshot> metrics = new ArrayList<>();
            local.view().map(PrometheusCollector::ofPassive).ifPresent(metrics::addAll);
            local.passiveSite().map(PrometheusCollector::ofSite).ifPresent(metrics::addAll);
            local.syncTimes().map(PrometheusCollector::ofSyncs).ifPresent(metrics::add);
            local.diskFreeBytes().map(PrometheusCollector::ofFreeDisk).ifPresent(metrics::add);
            return metrics;
        }
    }
}
