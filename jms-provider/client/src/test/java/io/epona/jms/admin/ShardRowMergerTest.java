package io.epona.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.report.ReportType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShardRowMergerTest {
    private final ShardRowMerger merger = new ShardRowMerger(ReportType.DESTINATIONS);

    @Test
    void shouldCombineEachColumnByItsRule() {
        merger.add(Map.of(
                "destination",
                "queue://a",
                "messages",
                2L,
                "consumers",
                1L,
                "effectiveDuplicateWindow",
                9L,
                "paused",
                ""));
        merger.add(Map.of("destination", "queue://b", "messages", 7L));
        merger.add(Map.of(
                "destination",
                "queue://a",
                "messages",
                3L,
                "consumers",
                4L,
                "effectiveDuplicateWindow",
                5L,
                "paused",
                "both"));

        assertEquals(
                List.of(
                        Map.of(
                                "destination",
                                "queue://a",
                                "messages",
                                5L,
                                "consumers",
                                4L,
                                "effectiveDuplicateWindow",
                                5L,
                                "paused",
                                "both"),
                        Map.of("destination", "queue://b", "messages", 7L)),
                List.copyOf(merger.rows()));
    }

    @Test
    void shouldKeepTheColumnsOfANewerBrokerAndAddNoneForAnOlderOne() {
        merger.add(Map.of("destination", "queue://a", "future", 2L, "futureText", ""));
        merger.add(Map.of("destination", "queue://a", "future", 3L));
        merger.add(Map.of("destination", "queue://a"));

        assertEquals(
                List.of(Map.of("destination", "queue://a", "future", 5L, "futureText", "")),
                List.copyOf(merger.rows()));
    }
}
