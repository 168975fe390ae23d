package io.epona.broker.destination.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.DeliveryHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedeliveryCauseTest {
    @Test
    void shouldHaveTheTableOfTheManual() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("../../docs/guide/redelivery.md")).stream()
                .filter(line -> line.startsWith("| *"))
                .map(line -> line.replaceFirst("\\| \\*(\\w+)\\* \\|[^|]*", "$1 "))
                .toList();

        assertEquals(
                Arrays.stream(RedeliveryCause.values())
                        .map(RedeliveryCauseTest::row)
                        .toList(),
                documented);
    }

    private static String row(RedeliveryCause cause) {
        String count = switch (cause.count()) {
            case NO -> "no";
            case WITH_ALLOWANCE -> "up to `maxDeliveries` + " + RedeliveryCause.ALLOWANCE;
            case YES -> "yes";
            case AS_LAST -> "dead-lettered at once";
        };
        String delay = switch (cause.delay()) {
            case NO -> "no";
            case IF_REPEATED -> "from the third time: 1 s to 60 s";
            case BACKOFF -> "as configured, or else up to 5 s";
            case LONG_BACKOFF -> "1 s to 60 s, or longer if configured";
            case AT_LIMIT -> "from `maxDeliveries` on: 1 s to 16 s";
            case CONFIGURED -> "as configured";
        };
        return String.join(" | ", cause.name().toLowerCase(Locale.ROOT), cause.isFlagged() ? "yes" : "no", count, delay)
                + " |";
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 65_534, 65_535})
    void shouldAllowAsManyFailuresWithAFlagAsWithout(int maxDeliveries) {
        for (RedeliveryCause first : List.of(RedeliveryCause.UNSEEN, RedeliveryCause.BLOCKED)) {
            int history = first.applyTo(0);
            for (int failures = 1; failures <= maxDeliveries; failures++) {
                int shown = DeliveryHistory.nextCount(history);
                history = first.applyTo(RedeliveryCause.FAILED.applyTo(history));

                assertEquals(Math.min(shown + 1, 65_535), DeliveryHistory.nextCount(history));
                assertEquals(
                        failures == maxDeliveries,
                        RedeliveryCause.FAILED.reachesLimit(DeliveryHistory.failures(history), maxDeliveries));
            }
        }
    }
}
