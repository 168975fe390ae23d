package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.CommandResult;
import io.epona.testing.Extended;
import io.epona.testing.GeneratedManual;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The files that describe the metrics match the code. */
class MonitoringFilesTest {
    private static final Path MANUAL = Path.of("../../docs/reference/metrics.md");
    private static final Path FILES = Path.of("../../docs/operations/monitoring");
    private static final List<String> HISTOGRAMS = List.of(
            PrometheusCollector.SYNC_SECONDS, PrometheusCollector.READ_SECONDS, PrometheusCollector.STAGE_SECONDS);
    private static final Pattern NAME = Pattern.compile("\\bepona_\\w+");

    @Test
    void shouldListTheMetricsAsTheManualDoes() throws IOException {
        List<String> rows = metrics().map(PrometheusMetric::row).sorted().toList();
        List<String> documented = metricRows();

        assertEquals(rows, documented.stream().limit(rows.size()).sorted().toList());
        assertEquals(
                HISTOGRAMS,
                documented.stream()
                        .skip(rows.size())
                        .filter(row -> !processRows().contains(row))
                        .map(row -> row.split("`")[1])
                        .toList());
    }

    /** A new metric follows the one before it in its record. The histograms are described in the manual itself. */
    @BeforeAll
    static void updateManual() throws IOException {
        Predicate<String> isGenerated =
                line -> line.matches("\\| `(epona|jvm|process)_.*") && !HISTOGRAMS.contains(line.split("`")[1]);
        List<String> rows = Stream.concat(metrics().map(PrometheusMetric::row), processRows().stream())
                .toList();
        GeneratedManual.updateRows(MANUAL, isGenerated, rows);
    }

    private static Stream<PrometheusMetric> metrics() {
        return MetricGroup.ALL.stream().flatMap(group -> group.metrics().stream());
    }

    @Test
    void shouldListTheProcessMetricsAsTheManualDoes() throws IOException {
        List<String> missing = new ArrayList<>(processRows());
        missing.removeAll(Files.readAllLines(MANUAL));

        assertEquals(List.of(), missing);
    }

    private static List<String> processRows() {
        return new ProcessMetrics(Map.of())
                .collect().stream()
                        .map(metric -> "| `" + metric.getMetadata().getName()
                                + (metric instanceof CounterSnapshot ? PrometheusMetric.COUNTER_SUFFIX : "") + "` | "
                                + metric.getMetadata().getHelp() + " |")
                        .toList();
    }

    private static List<String> metricRows() throws IOException {
        return Files.readAllLines(MANUAL).stream()
                .filter(line -> line.startsWith("| `epona_"))
                .toList();
    }

    @Test
    @Extended
    void shouldHaveAlertRulesThatPrometheusAccepts() throws IOException, InterruptedException {
        promtool("check", FILES.resolve("epona-alerts.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnClusterFaultsAndNotOnHealthyFollowers() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/cluster-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnCertificatesAndProcessLimits() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/process-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnTheAgeOfTheLastBackupAcrossRestartsAndFailovers() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/backup-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnStuckWorkAndOnShardsThatDiffer() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/shard-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnADeliveryRateThatIsTooLow() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/delivery-rate-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnUsersAtTheirQuotas() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/quota-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnAStandbyThatDoesNotFollow() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/site-alerts-test.yml"));
    }

    @Test
    @Extended
    void shouldAlertOnOutagesDuringWhichScrapesSucceed() throws IOException, InterruptedException {
        promtool("test", Path.of("src/test/resources/outage-alerts-test.yml"));
    }

    /** Debian has it in the package {@code prometheus}. */
    private static void promtool(String command, Path file) throws IOException, InterruptedException {
        boolean isThere = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool")));
        assumeTrue(isThere, "no promtool on the PATH");
        CommandResult.run("promtool", command, "rules", file.toString()).requireSuccess();
    }

    @Test
    void shouldUseOnlyExistingMetricsInAlertsAndDashboards() throws IOException {
        Set<String> known = metrics().map(PrometheusMetric::fullName).collect(Collectors.toSet());
        processRows().forEach(row -> known.add(row.split("`")[1]));
        HISTOGRAMS.forEach(name -> known.add(name + "_bucket"));
        for (String file : List.of("epona-alerts.yml", "epona-dashboard.json")) {
            Set<String> unknown = new TreeSet<>();
            Matcher names = NAME.matcher(Files.readString(FILES.resolve(file)));
            while (names.find()) {
                unknown.add(names.group());
            }
            assertFalse(unknown.isEmpty(), file);
            unknown.removeAll(known);

            assertEquals(Set.of(), unknown, file);
        }
    }
}
