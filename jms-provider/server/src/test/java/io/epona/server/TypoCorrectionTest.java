package io.epona.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TypoCorrectionTest {
    private static final List<String> OPTIONS = List.of("--host", "--port", "--data");

    @Test
    void shouldFindTheWordWithTwoLettersSwapped() {
        assertEquals(Optional.of("--port"), TypoCorrection.to("--prot", OPTIONS));
    }

    @Test
    void shouldPreferTheNearerWord() {
        assertEquals(Optional.of("--host"), TypoCorrection.to("--hosts", OPTIONS));
    }

    @Test
    void shouldFindNothingThreeEditsAway() {
        assertEquals(Optional.empty(), TypoCorrection.to("--dnnn", OPTIONS));
    }

    @Test
    void shouldFindNothingWithoutCandidates() {
        assertEquals(Optional.empty(), TypoCorrection.to("--port", List.of()));
    }
}
