package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.scram.ScramVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Comments, quotes and hidden rules in the permissions file and the users file. */
class FileSyntaxTest {
    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("file.txt"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {" # not queue://payroll", "\t#shop's", "\u00A0# shop", "\r\n\u00A0\r\n\uFEFF# second file"})
    void shouldTellACommentFromAWildcard(String comment) throws IOException {
        String rule = "allow shop send queue://#.eu topic://# queue://orders.#";

        List<PermissionRule> rules = PermissionRules.read(file(rule + comment)).rules();

        assertEquals(List.of(rule), rules.stream().map(PermissionRule::text).toList());
        assertEquals(3, rules.getFirst().destinations().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue://a #", "queue://a #.b", "\"queue://a # b\"", "queue://a#b"})
    void shouldRejectWhatMayBeAMisplacedWildcard(String destinations) {
        assertThrows(IllegalArgumentException.class, () -> PermissionRules.read(file("deny * all " + destinations)));
    }

    @Test
    void shouldRemoveQuotesOnlyAroundADestination() throws IOException {
        Path file = file("allow * send \"queue://a b\" 'queue://c d' \u201Cqueue://e f\u201D queue://g's queue://h's");

        assertEquals(
                List.of("a b", "c d", "e f", "g's", "h's"),
                PermissionRules.read(file).rules().getFirst().destinations().stream()
                        .map(destination -> destination.pattern().text())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "deny a all topic://#; deny b all topic://*; allow a,b send topic://t|topic://t line=3 hiddenByLine=1",
                "allow * browse queue://#; deny * all queue://pay; allow * all queue://#|",
                "allow hr all queue://#; deny * all queue://pay; allow shop send queue://#|",
                "allow hr all queue://pay.#; deny * all queue://pay.#|",
                "allow shop all queue://shop.#; deny * all queue://# topic://#|",
                "deny guest all queue://pay; allow * all queue://#|",
                "allow shop all queue://#; deny * all queue://#|",
                "allow * send queue://#; deny * all queue://#|",
                "allow * send queue://*; deny * send queue://#|",
                "allow * send queue://#; allow shop send queue://a|"
            })
    void shouldReportAPermissionRuleThatEarlierOnesHide(String lines, String expected) throws IOException {
        List<String> warnings =
                PermissionRules.read(file(lines.replace(';', '\n'))).warnings();

        assertEquals(
                expected == null ? List.of() : List.of(expected),
                warnings.stream()
                        .map(warning -> warning.split("destination=")[1])
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "allow * all queue://#; deny guest all queue://pay.# topic://a|queue://pay.# hiddenByLine=1",
                "allow app all queue://#; deny * all queue://pay.#|queue://pay.# hiddenByLine=1",
                "allow app send queue://app.#; deny * all queue://app.pay.#|queue://app.pay.# hiddenByLine=1",
                "allow app send queue://#; deny * send queue://a; allow app send queue://*|queue://a hiddenByLine=1",
                "allow * administer broker; deny guest all broker|broker hiddenByLine=1",
                "allow app send,receive queue://app.#; deny app all queue://app.pay|queue://app.pay hiddenByLine=1",
                "allow * send queue://a; deny * all queue://pay.>|use #: pattern=pay.>",
                "allow * send queue://a; deny * all topic://pay>|pattern=pay>"
            })
    void shouldRejectADenyRuleThatProtectsNothing(String lines, String end) throws IOException {
        Path file = file(lines.replace(';', '\n'));

        String error = assertThrows(IllegalArgumentException.class, () -> PermissionRules.read(file))
                .getMessage();

        assertTrue(error.startsWith("invalid permissions file: file=" + file + " line=2 "), error);
        assertTrue(error.endsWith(end), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "c#", "\"a\""})
    void shouldKeepTheCommentOfAUserWhosePasswordChanges(String name) throws IOException {
        ScramVerifier former = ScramVerifier.of("former".toCharArray(), ScramVerifier.MIN_ITERATIONS);
        ScramVerifier next = ScramVerifier.of("next".toCharArray(), ScramVerifier.MIN_ITERATIONS);
        Path file = file("#users\r\n" + name + " " + former.text() + " shop  # ask Anna\r\n");

        UsersFile.setVerifier(file, name, next);

        assertEquals(List.of("#users", name + " " + next.text() + " shop  # ask Anna"), Files.readAllLines(file));
    }

    @Test
    void shouldKeepAndReportAnInvisibleEndOfAName() throws IOException {
        assertEquals(
                List.of("name begins or ends with an invisible character: pattern=pay\u00A0 line=1"),
                PermissionRules.read(file("deny * all queue://pay\u00A0")).warnings());
    }
}
