package io.epona.server.alert;

import io.epona.harness.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the manual's alert rules on real scrapes with {@code promtool}, in virtual time. */
final class AlertRules {
    private static final Path FILE =
            Path.of("../../docs/operations/monitoring/epona-alerts.yml").toAbsolutePath();
    private static final int MINUTES_BEFORE = 10;

    /** Longer than any rule waits. */
    private static final int MINUTES_AFTER = 70;

    /** The metrics that rules compare with {@code time()}, which starts at 0 in {@code promtool}. */
    private static final Set<String> UNIX_TIMES = Set.of(
            "epona_start_time_seconds", "epona_last_backup_time_seconds", "epona_certificate_expiry_time_seconds");

    /** This test expects no alert, so that {@code promtool} prints all that have fired. */
    private static final String TEST = """
            rule_files: ['%1$s']
            evaluation_interval: 5m
            tests:
              - interval: 1m
                promql_expr_test:
                  - expr: group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[%2$dm]))
                    eval_time: %2$dm
                input_series:
            """.formatted(FILE, MINUTES_BEFORE + MINUTES_AFTER);

    private AlertRules() {}

    static Set<String> names() throws IOException {
        return find("- alert: (\\w+)", Files.readString(FILE));
    }

    /**
     * Returns the alerts that fire if the targets change from one scrape to the other, and then stay that way.
     *
     * @param trend the metric that instead keeps changing as fast as it did between the scrapes; empty for none
     */
    static Set<String> firing(Scrape before, Scrape after, String trend, Path directory)
            throws IOException, InterruptedException {
        Set<String> words = find("(\\w+)", Files.readString(FILE));
        String input = Stream.concat(before.samples().keySet().stream(), after.samples().keySet().stream())
                .distinct()
                .filter(series -> words.contains(Scrape.metricOf(series)))
                .map(series -> "      - {series: '%s', values: '%s'}\n"
                        .formatted(series, values(series, before, after, trend)))
                .collect(Collectors.joining());
        Path test = Files.writeString(directory.resolve("alerts-test.yml"), TEST + input);
        CommandResult result = CommandResult.run("promtool", "test", "rules", test.toString());
        Set<String> alerts = find("\\{alertname=\"(\\w+)\"}", result.output());
        if (alerts.isEmpty()) {
            result.requireSuccess();
        }
        return alerts;
    }

    private static String values(String series, Scrape before, Scrape after, String trend) {
        String metric = Scrape.metricOf(series);
        double origin = UNIX_TIMES.contains(metric) ? before.timeMs() / 1e3 : 0;
        Double first = before.samples().get(series);
        Double last = after.samples().get(series);
        String head = first == null ? "_x" + (MINUTES_BEFORE + 1) : progression(first - origin, 0, MINUTES_BEFORE);
        if (last == null) {
            return head + " stale";
        }
        double change = metric.equals(trend) ? last - (first == null ? 0 : first) : 0;
        double perMinute = change * TimeUnit.MINUTES.toMillis(1) / Math.max(1, after.timeMs() - before.timeMs());
        return head + " " + progression(last - origin, perMinute, MINUTES_AFTER);
    }

    private static String progression(double start, double step, int count) {
        return String.format(Locale.ROOT, "%f%+fx%d", start, step, count);
    }

    private static Set<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
