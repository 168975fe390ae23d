package io.epona.perf.appserver;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdRangeTest {
    private final IdRange ids = new IdRange(5, 3);

    @Test
    void shouldAcceptEachIdOnceInAnyOrder() throws Exception {
        ids.verify(List.of(7L, 5L, 6L), "queue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5 6", "5 6 6", "5 6 7 7", "4 6 7", "5 6 8"})
    void shouldDetectLostDuplicatedAndForeignIds(String planted) {
        List<Long> found = Stream.of(planted.split(" ")).map(Long::valueOf).toList();

        assertThrows(NotVerifiedException.class, () -> ids.verify(found, "queue"));
    }
}
