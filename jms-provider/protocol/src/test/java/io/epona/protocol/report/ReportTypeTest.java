package io.epona.protocol.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.row.RowComponent;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReportTypeTest {
    /** A renamed component would compile everywhere, and break the clients and brokers of other releases. */
    @Test
    void shouldKeepTheReleasedColumnsInTheirOrder() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/released-report-columns.txt"))) {
            List<String> words = List.of(line.split(" "));
            List<String> released = words.subList(1, words.size());
            List<String> columns =
                    ReportType.find(words.get(0)).orElseThrow().rowType().names();

            assertEquals(released, columns.stream().filter(released::contains).toList(), words.get(0));
        }
    }

    @Test
    void shouldHaveOnlyColumnsThatAFrameCanCarry() {
        for (ReportType<?> type : ReportType.ALL) {
            List<String> names = type.rowType().names();
            assertEquals(names.size(), Set.copyOf(names).size(), type.name());
            for (RowComponent column : type.rowType().columns()) {
                assertTrue(
                        Set.of(long.class, int.class, boolean.class, String.class)
                                .contains(column.type()),
                        column.name());
            }
        }
    }

    @Test
    void shouldFindEveryReportByItsName() throws IllegalAccessException {
        for (Field field : ReportType.class.getFields()) {
            if (field.get(null) instanceof ReportType<?> type) {
                assertEquals(Optional.of(type), ReportType.find(type.name()));
            }
        }
    }
}
