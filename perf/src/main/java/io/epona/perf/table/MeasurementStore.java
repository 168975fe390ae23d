package io.epona.perf.table;

import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.JsonFieldReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the figures of each finished measurement in the output directory, so that an interrupted table can be resumed.
 * A measurement is reused only for the same command. Not thread-safe.
 */
final class MeasurementStore {
    private final Path directory;
    private final boolean isResumed;

    /** @param isResumed whether to reuse the measurements of earlier invocations */
    MeasurementStore(Path directory, boolean isResumed) {
        this.directory = directory;
        this.isResumed = isResumed;
    }

    /** The figures of a finished measurement with this name and command, unless CPU steal disturbed it. */
    Optional<MeasuredFigures> find(String name, List<String> command) throws IOException {
        Path file = file(name);
        if (!isResumed || !Files.exists(file)) {
            return Optional.empty();
        }
        JsonFieldReader fields = new JsonFieldReader(file.toString(), JsonCodec.readFile(file));
        return fields.texts("command").equals(command)
                ? Optional.of(MeasuredFigures.ofMap(fields))
                        .filter(measurement -> !measurement.conditions().isDisturbedBySteal())
                : Optional.empty();
    }

    /** Stores a measurement, even one that must not be quoted. One without figures is left to be repeated. */
    void put(String name, List<String> command, MeasuredFigures measurement) throws IOException {
        if (measurement.figures().isEmpty()) {
            Files.deleteIfExists(file(name));
            return;
        }
        Map<String, Object> map = measurement.toMap();
        map.put("command", command);
        Path partial = Files.writeString(directory.resolve(name + ".partial"), JsonCodec.write(map));
        Files.move(partial, file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(String name) {
        return directory.resolve(name + ".figures");
    }
}
