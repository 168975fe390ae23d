package io.epona.server.http;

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

    PrometheusMetricsHandler(LocalNodeState local) {
        this.local = local;
    }

    @Override
    public HttpHandlerResponse handle(HttpHandlerRequest request) throws HttpException, JMSException {
        int limit = request.number("destinations", DEFAULT_DESTINATIONS, MAX_DESTINATIONS);
        ExpositionFormatWriter writer = formats.findWriter(request.header("Accept"));
        MetricSnapshots metrics = new MetricSnapshots(collect(request, limit));
        return new HttpHandlerResponse(OK, writer.getContentType(), out -> writer.write(out, metrics), Map.of());
    }

    private List<MetricSnapshot> collect(HttpHandlerRequest request, int limit) throws HttpException, JMSException {
        try {
            List<MetricSnapshot> metrics =
                    new ArrayList<>(PrometheusCollector.of(request.login().admin(), limit));
            local.view().map(PrometheusCollector::of).ifPresent(metrics::addAll);
            return metrics;
        } catch (HttpException | JMSException e) {
            // Checked afterwards, because the node may lose the leadership during the scrape.
            if (!local.isStandby()) {
                throw e;
            }
            return PrometheusCollector.of(request.cluster());
        }
    }
}
