package io.epona.system.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** The kinds of files in a node's data directory. */
enum FileKind {
    SEGMENT(data -> list(data.resolve("journal"), ".epj")),
    CHECKPOINT(data -> list(data.resolve("journal"), "checkpoint.epc")),
    RAFT_LOG(data -> recordings(data, true)),
    SNAPSHOT(data -> recordings(data, false)),
    CATALOG(data -> list(data.resolve("cluster/archive"), "archive.catalog")),
    RECORDING_LOG(data -> list(data.resolve("cluster/agreement"), "recording.log")),
    NODE_STATE(data -> list(data.resolve("cluster/agreement"), "node-state.dat")),
    NODE_ID(data -> list(data.resolve("cluster"), "node"));

    private final Function<Path, List<Path>> finder;

    FileKind(Function<Path, List<Path>> finder) {
        this.finder = finder;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A node's files of this kind, the oldest first. */
    List<Path> files(ClusterNodeProcess node) {
        return finder.apply(node.data);
    }

    private static List<Path> list(Path directory, String suffix) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Aeron names them {@code RECORDING-POSITION.rec}. Only the log has more than one file, and it is recorded first.
     */
    private static List<Path> recordings(Path data, boolean isLog) {
        List<Path> files = list(data.resolve("cluster/archive"), ".rec");
        Comparator<Path> byPosition = Comparator.comparingLong(FileKind::position);
        long log = files.stream()
                .max(byPosition.thenComparingLong(file -> -recording(file)))
                .map(FileKind::recording)
                .orElse(0L);
        return files.stream()
                .filter(file -> (recording(file) == log) == isLog)
                .sorted(byPosition)
                .toList();
    }

    private static long recording(Path file) {
        return Long.parseLong(file.getFileName().toString().split("[-.]")[0]);
    }

    /** The start position of a Raft log file. */
    static long position(Path file) {
        return Long.parseLong(file.getFileName().toString().split("[-.]")[1]);
    }
}
