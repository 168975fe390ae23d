package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class GeneratedManualTest {
    @Test
    void shouldReplaceAddAndDeleteRowsAndKeepTheRestOfThePage() {
        List<String> page = List.of("# One", "| b | old |", "| gone | 0 |", "# Two", "| bb | 3 |");
        List<String> rows = List.of("| a | 1 |", "| b | 2 |", "| bb | 3 |", "| c | 4 |");

        assertEquals(
                List.of("# One", "| a | 1 |", "| b | 2 |", "# Two", "| bb | 3 |", "| c | 4 |"),
                GeneratedManual.merge(page, line -> line.startsWith("|"), rows));
    }
}
