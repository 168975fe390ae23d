package io.epona.server.alert;

import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The samples of some targets at one time.
 *
 * @param timeMs Unix time
 * @param samples by series, such as {@code up{job="epona",instance="n0"}}
 */
record Scrape(long timeMs, Map<String, Double> samples) {
    private static final Pattern QUEUE_DEPTH =
            Pattern.compile("epona_destination_messages\\{.*destination=\"(queue://[^\"]+)\".*");

    static Scrape of(List<ScrapedBroker> targets) {
        Map<String, Double> samples = new TreeMap<>();
        targets.forEach(target -> samples.putAll(target.samples()));
        return new Scrape(Clock.systemUTC().millis(), samples);
    }

    static String metricOf(String series) {
        return series.substring(0, series.indexOf('{'));
    }

    /** The URIs of the queues that have messages. */
    List<String> nonEmptyQueues() {
        return samples.entrySet().stream()
                .filter(sample -> sample.getValue() > 0)
                .map(sample -> QUEUE_DEPTH.matcher(sample.getKey()))
                .filter(Matcher::matches)
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    /** The highest value of the series that begin with this text, or NaN if there is none. */
    double max(String prefix) {
        return samples.entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(Double.NaN);
    }
}
