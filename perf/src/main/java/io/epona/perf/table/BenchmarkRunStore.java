package io.epona.perf.table;

import io.epona.perf.result.BenchmarkJsonCodec;
import io.epona.perf.result.BenchmarkJsonFieldReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the figures of each finished run in the output directory, so that an interrupted table can be resumed. A run
 * is reused only for the same command. Not thread-safe.
 */
final class BenchmarkRunStore {
    private final Path directory;
    private final boolean isResumed;

    /** @param isResumed whether to reuse the runs of earlier invocations */
    BenchmarkRunStore(Path directory, boolean isResumed) {
        this.directory = directory;
        this.isResumed = isResumed;
    }

    /** The figures of a finished run with this name and command, unless CPU steal disturbed it. */
    Optional<BenchmarkRunFigures> find(String name, List<String> command) throws IOException {
        Path file = file(name);
        if (!isResumed || !Files.exists(file)) {
            return Optional.empty();
        }
        BenchmarkJsonFieldReader fields =
                new BenchmarkJsonFieldReader(file.toString(), BenchmarkJsonCodec.readFile(file));
        return fields.texts("command").equals(command)
                ? Optional.of(BenchmarkRunFigures.ofMap(fields))
                        .filter(run -> !run.conditions().isDisturbedBySteal())
                : Optional.empty();
    }

    /** Stores a run, even one that must not be quoted. One without figures is left to be repeated. */
    void put(String name, List<String> command, BenchmarkRunFigures run) throws IOException {
        if (run.figures().isEmpty()) {
            Files.deleteIfExists(file(name));
            return;
        }
        Map<String, Object> map = run.toMap();
        map.put("command", command);
        Path partial = Files.writeString(directory.resolve(name + ".partial"), BenchmarkJsonCodec.write(map));
        Files.move(partial, file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(String name) {
        return directory.resolve(name + ".figures");
    }
}
