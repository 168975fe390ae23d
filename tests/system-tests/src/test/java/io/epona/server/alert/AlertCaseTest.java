package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Keeps the table of {@link AlertsSystemTest} complete. */
class AlertCaseTest {
    @Test
    void shouldHaveACaseForEveryAlert() throws IOException {
        Set<String> covered = new TreeSet<>();
        AlertCase.ALL.forEach(row -> covered.addAll(row.alerts()));

        assertEquals(AlertRules.names(), covered);
    }
}
