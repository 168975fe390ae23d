package io.epona.perf.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.perf.result.WarmUpResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasurementStoreTest {
    @ParameterizedTest
    @CsvSource({"0, true", "0.02, true", "0.03, false"})
    void shouldNotResumeWithAMeasurementThatStealHasDisturbed(double steal, boolean isKept, @TempDir Path directory)
            throws IOException {
        String warmUp = "5" + new WarmUpResult(5, false, steal, 0).stealRemark();
        MeasurementStore store = new MeasurementStore(directory, true);

        store.put(
                "row",
                List.of("run"),
                new MeasuredFigures(
                        Map.of("sent/s", 1.0), "", new MeasuredFigures.MeasurementConditions("", "", warmUp)));

        assertEquals(isKept, store.find("row", List.of("run")).isPresent());
    }
}
