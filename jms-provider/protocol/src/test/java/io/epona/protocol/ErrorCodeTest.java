package io.epona.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.GeneratedManual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ErrorCodeTest {
    private static final Path MANUAL = Path.of("../../docs/reference/errors.md");
    private static final Pattern ROW = Pattern.compile("\\| `(EPONA-\\d+)` \\| (\\w+) \\| (.+) \\|");

    @Test
    void shouldListTheSameCodesAsTheManual() throws IOException {
        GeneratedManual.updateRows(MANUAL, line -> line.startsWith("| `EPONA-"), rows());
        List<String> documented = ROW.matcher(Files.readString(MANUAL))
                .results()
                .map(ErrorCodeTest::describe)
                .toList();

        assertEquals(
                Arrays.stream(ErrorCode.values())
                        .map(code -> code.label() + " " + code.name())
                        .toList(),
                documented,
                GeneratedManual.HINT + ", and write the remedy of a new code there");
    }

    /** The remedies are written in the manual. A new code gets none, so its row does not count until it has one. */
    private static List<String> rows() throws IOException {
        Map<String, String> remedies = ROW.matcher(Files.readString(MANUAL))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(3)));
        return Arrays.stream(ErrorCode.values())
                .map(code -> "| `%s` | %s | %s |"
                        .formatted(code.label(), code.name(), remedies.getOrDefault(code.label(), "")))
                .toList();
    }

    private static String describe(MatchResult row) {
        return row.group(1) + " " + row.group(2);
    }

    @Test
    void shouldFindEachCodeByItsNumber() {
        for (ErrorCode code : ErrorCode.values()) {
            assertEquals(code, ErrorCode.of(code.number()));
        }
        assertEquals(ErrorCode.PROTOCOL_VIOLATION, ErrorCode.of(9999), "one that a newer peer knows");
    }
}
