package io.epona.server.shell;

import io.epona.journal.segment.SegmentHeader;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds evident mistakes in the path of a directory that the broker or a command is about to create. */
public final class NewDirectoryCheck {
    /** In this order: a quote, blank or separator at an end; a comment; a variable; a Windows path; a control character. */
    private static final Pattern MISREAD = Pattern.compile("^[~=\"'`\\p{Pi}\\p{Z}]|[,;\"'`\\p{Pf}\\p{Z}]$"
            + "|\\s#(?!\\d)|^\\$\\w|\\$[{(A-Z]|\\{\\{|%\\w+%|^[A-Za-z]:|\\\\|[\\p{Cc}\\uFEFF]");

    private NewDirectoryCheck() {}

    /** Describes a name in the path that does not exist yet, and that a shell or a template should have replaced. */
    public static Optional<String> findMisreading(Path path) {
        return Stream.iterate(
                        path.toAbsolutePath().normalize(),
                        missing -> missing.getParent() != null && Files.notExists(missing),
                        Path::getParent)
                .map(missing -> missing.getFileName().toString())
                .filter(name -> MISREAD.matcher(name).find())
                .findFirst()
                .map(name -> "the path looks misread: name=" + name);
    }

    /** Fails for a {@linkplain #findMisreading misread} path, where nobody would look for what the command writes. */
    public static void rejectMisread(Path directory) throws CommandFailedException {
        Optional<String> mistake = findMisreading(directory);
        if (mistake.isPresent()) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    mistake.get() + " directory=" + directory + "; correct it or, if it is meant so, create it first",
                    null);
        }
    }

    /** Whether this is a data directory whose journal has a segment. */
    public static boolean hasJournal(Path data) {
        File[] files = data.resolve("journal").toFile().listFiles();
        return files != null && Stream.of(files).map(File::getName).anyMatch(SegmentHeader::isFileName);
    }
}
