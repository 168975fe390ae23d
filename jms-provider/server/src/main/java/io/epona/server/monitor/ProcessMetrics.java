package io.epona.server.monitor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.server.BuildVersion;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The metrics of the process, which leader and followers have alike. Those of the JVM and the operating system have the
 * names of Prometheus' client libraries, which existing dashboards expect. Thread-safe.
 */
public final class ProcessMetrics {
    private static final double MS_PER_SECOND = 1e3;
    private static final double NS_PER_SECOND = 1e9;

    private final Map<String, ReloadingSslContext> certificates;

    /** @param certificates each certificate in use, by the key of its setting */
    public ProcessMetrics(Map<String, ReloadingSslContext> certificates) {
        this.certificates = certificates;
    }

    /** May read the certificate files. */
    public List<MetricSnapshot> collect() {
        List<MetricSnapshot> metrics = new ArrayList<>();
        Labels versions = Labels.of("version", BuildVersion.text(), "java_version", System.getProperty("java.version"));
        metrics.add(gauge("epona_build_info", "1, with the labels `version` and `java_version`", Map.of(versions, 1)));
        metrics.add(certificateExpiries());
        addMemory(metrics);
        metrics.add(garbageCollections());
        metrics.add(gauge(
                "jvm_threads_current",
                "Live threads",
                ManagementFactory.getThreadMXBean().getThreadCount()));
        metrics.add(gauge(
                "process_start_time_seconds",
                "Unix time at which the process started",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MS_PER_SECOND));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            addUnixProcess(metrics, unix);
        }
        return metrics;
    }

    private MetricSnapshot certificateExpiries() {
        Map<Labels, Long> times = new HashMap<>();
        certificates.forEach((setting, certificate) -> times.put(
                Labels.of("setting", setting), certificate.validUntil().getEpochSecond()));
        return gauge(
                "epona_certificate_expiry_time_seconds",
                "Unix time of the earliest expiry in the certificate chain of each `setting`",
                times);
    }

    private static void addMemory(List<MetricSnapshot> metrics) {
        metrics.add(gauge("jvm_memory_used_bytes", "Memory in use, by `area`", byArea(MemoryUsage::getUsed)));
        metrics.add(gauge(
                "jvm_memory_committed_bytes",
                "Memory obtained from the operating system, by `area`",
                byArea(MemoryUsage::getCommitted)));
        metrics.add(gauge(
                "jvm_memory_max_bytes", "Memory limit, by `area`; -1 if there is none", byArea(MemoryUsage::getMax)));
        Map<Labels, Long> buffers = new HashMap<>();
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            buffers.put(Labels.of("pool", pool.getName()), pool.getMemoryUsed());
        }
        metrics.add(
                gauge("jvm_buffer_pool_used_bytes", "Size of the JDK's direct and mapped buffers, by `pool`", buffers));
    }

    private static Map<Labels, Long> byArea(ToLongFunction<MemoryUsage> value) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        return Map.of(
                Labels.of("area", "heap"), value.applyAsLong(memory.getHeapMemoryUsage()),
                Labels.of("area", "nonheap"), value.applyAsLong(memory.getNonHeapMemoryUsage()));
    }

    private static MetricSnapshot garbageCollections() {
        SummarySnapshot.Builder summary = SummarySnapshot.builder()
                .name("jvm_gc_collection_seconds")
                .help("Number and total duration of garbage collections, by `gc`");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            summary.dataPoint(SummaryDataPointSnapshot.builder()
                    .labels(Labels.of("gc", collector.getName()))
                    .count(collector.getCollectionCount())
                    .sum(collector.getCollectionTime() / MS_PER_SECOND)
                    .build());
        }
        return summary.build();
    }

    private static void addUnixProcess(List<MetricSnapshot> metrics, UnixOperatingSystemMXBean unix) {
        metrics.add(CounterSnapshot.builder()
                .name("process_cpu_seconds")
                .help("User and system CPU time")
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value(Math.max(0, unix.getProcessCpuTime()) / NS_PER_SECOND)
                        .build())
                .build());
        metrics.add(gauge("process_open_fds", "Open files, including sockets", unix.getOpenFileDescriptorCount()));
        metrics.add(gauge("process_max_fds", "Limit of open files", unix.getMaxFileDescriptorCount()));
    }

    private static MetricSnapshot gauge(String name, String help, double value) {
        return gauge(name, help, Map.of(Labels.EMPTY, value));
    }

    private static MetricSnapshot gauge(String name, String help, Map<Labels, ? extends Number> series) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        series.forEach((labels, value) -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(value.doubleValue())
                .build()));
        return gauge.build();
    }
}
