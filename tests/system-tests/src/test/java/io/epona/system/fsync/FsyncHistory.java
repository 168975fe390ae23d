package io.epona.system.fsync;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The events of an {@link FsyncRecorder}, each list in the order of its start times. */
record FsyncHistory(List<Call> calls, List<Operation> writes, List<Operation> fsyncs) {
    record Call(String name, Instant start, Instant end) {}

    /**
     * A write or an fsync.
     *
     * @param path the name under which the file was opened, which for a journal segment is not its final one
     * @param callers the simple names of the classes on the stack
     */
    record Operation(Path path, List<String> callers, Instant start, Instant end) {}

    /** The names of the calls that do not meet a condition. */
    List<String> callsWithout(Predicate<Call> condition) {
        assertFalse(calls.isEmpty(), "no call was recorded");
        return calls.stream().filter(condition.negate()).map(Call::name).toList();
    }

    /** The writes of a class to the files below a directory. */
    Stream<Operation> writesOf(String writer, Path directory) {
        return writes.stream()
                .filter(write ->
                        write.path().startsWith(directory) && write.callers().contains(writer));
    }

    /** The fsyncs of a file or directory that had ended when a call returned. */
    Stream<Operation> fsyncsBefore(Call call, Path path) {
        return fsyncs.stream()
                .filter(fsync -> fsync.path().equals(path) && !fsync.end().isAfter(call.end()));
    }

    /**
     * Whether a class has written to a file below a directory during a call, and that file was then synced before the
     * call returned. Further writes may follow, since a broker also writes records that nobody waits for.
     */
    boolean hasSyncedWrite(Call call, String writer, Path directory) {
        return writesOf(writer, directory)
                .anyMatch(write -> !write.start().isBefore(call.start()) && isSynced(write, call));
    }

    /** Whether an fsync began after a write, and had ended when a call returned. */
    boolean isSynced(Operation write, Call call) {
        return fsyncsBefore(call, write.path()).anyMatch(fsync -> !fsync.start().isBefore(write.end()));
    }

    /** Those directories from a leaf up to a root that had no fsync when a call returned. */
    List<Path> unsyncedDirectories(Call call, Path leaf, Path root) {
        return Stream.iterate(leaf, each -> each.startsWith(root), Path::getParent)
                .filter(each -> fsyncsBefore(call, each).findAny().isEmpty())
                .toList();
    }
}
