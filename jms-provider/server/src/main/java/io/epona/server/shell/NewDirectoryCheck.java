package io.epona.server.shell;

import io.epona.files.FileStatus;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds evident mistakes in the path of a directory that the broker or a command is about to create. */
public final class NewDirectoryCheck {
    private static final List<Misreading> MISREADINGS = List.of(
            new Misreading("^[\"'`\\p{Pi}]|[\"'`\\p{Pf}]$", "quotes are part of it"),
            new Misreading("^~", "~ was not expanded"),
            new Misreading("^[=\\p{Z}]|[,;\\p{Z}]$", "a name begins or ends with a space or a separator"),
            new Misreading("\\s#(?!\\d\\S*$)", "a comment is part of it"),
            new Misreading("^\\$\\w|\\$[{(A-Z]|\\{\\{|%\\w+%", "a variable was not expanded"),
            new Misreading("^[A-Za-z]:|\\\\", "it has a Windows drive or a backslash"),
            new Misreading("[\\p{Cc}\\uFEFF]", "it has an invisible character"));

    private record Misreading(Pattern pattern, String reason) {
        Misreading(String regex, String reason) {
            this(Pattern.compile(regex), reason);
        }
    }

    /** Recognizes a directory by its files. */
    @FunctionalInterface
    public interface DirectoryKind {
        boolean matches(Path directory) throws IOException;
    }

    private NewDirectoryCheck() {}

    /** Describes a name in the path that does not exist yet, and that a shell or a template should have replaced. */
    public static Optional<String> findMisreading(Path path) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        Path existing = FileStatus.nearestExisting(absolute);
        return Stream.iterate(absolute, missing -> !missing.equals(existing), Path::getParent)
                .map(missing -> missing.getFileName().toString())
                .flatMap(name -> MISREADINGS.stream()
                        .filter(misreading -> misreading.pattern().matcher(name).find())
                        .map(misreading -> "the path looks misread, because " + misreading.reason() + ": name=" + name))
                .findFirst();
    }

    /** Fails for a {@linkplain #findMisreading misread} path, where nobody would look for what the command writes. */
    public static void rejectMisread(Path directory) throws CommandFailedException, IOException {
        Optional<String> mistake = findMisreading(directory);
        if (mistake.isPresent()) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    mistake.get() + " directory=" + directory + "; correct it or, if it is meant so, create it first",
                    null);
        }
    }

    /** Returns the nearest directory of a kind that contains the path, which need not exist. Follows links. */
    public static Optional<Path> findEnclosing(Path path, DirectoryKind kind) throws IOException {
        Path existing = FileStatus.nearestExisting(path);
        Path real = existing.toRealPath()
                .resolve(existing.relativize(path.toAbsolutePath()))
                .normalize();
        for (Path parent = real.getParent(); parent != null; parent = parent.getParent()) {
            if (isVisiblyOf(kind, parent)) {
                return Optional.of(parent);
            }
        }
        return Optional.empty();
    }

    /** Tests a directory nearby, which may be another user's. One that this user may not read is of no kind. */
    public static boolean isVisiblyOf(DirectoryKind kind, Path directory) throws IOException {
        try {
            return kind.matches(directory);
        } catch (AccessDeniedException _) {
            return false;
        }
    }

    /** Whether this is a data directory whose journal has a segment. */
    public static boolean hasJournal(Path data) throws IOException {
        return FileStatus.list(data.resolve("journal")).stream()
                .anyMatch(file -> SegmentHeader.isFileName(file.getFileName().toString()));
    }
}
