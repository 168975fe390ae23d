package io.epona.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.protocol.ForeignUriOptions.Replacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ForeignUriOptionsTest {
    private static final Pattern OPTION = Pattern.compile("`([\\w.]+)(?:\u2026|=\\w+)?`");

    @Test
    void shouldGiveTheReplacementInsteadOfASimilarName() {
        assertEquals(
                "unknown option: option=consumerWindowSize of=\"Artemis\""
                        + " replacement=\"prefetchBytes; for 0, prefetchMessages=0\"",
                assertThrows(IllegalArgumentException.class, () -> EponaUri.parse("epona://a?consumerWindowSize=0"))
                        .getMessage());
    }

    @Test
    void shouldAgreeWithTheMigrationPage() throws IOException {
        assertEquals(replacementsOn("Artemis"), ForeignUriOptions.ARTEMIS);
        assertEquals(replacementsOn("Classic"), ForeignUriOptions.CLASSIC);
    }

    private static List<Replacement> replacementsOn(String broker) throws IOException {
        return Files.readAllLines(Path.of("../../docs/migration/differences.md")).stream()
                .dropWhile(line -> !line.equals("### URL options of " + broker))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|"))
                .map(cells -> new Replacement(namesIn(cells[1]), withoutMarkup(cells[2])))
                .filter(replacement -> !replacement.names().isEmpty())
                .toList();
    }

    private static String namesIn(String cell) {
        return OPTION.matcher(cell).results().map(match -> match.group(1)).collect(Collectors.joining(" "));
    }

    private static String withoutMarkup(String cell) {
        return cell.replaceAll("]\\([^)]*\\)|[\\[`*]", "").strip();
    }
}
