package io.epona.broker.destination.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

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
        String cells = cause + " | " + (cause.isMarked() ? "yes" : "no") + " | " + cause.count() + " | " + cause.delay()
                + " |";
        return cells.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
