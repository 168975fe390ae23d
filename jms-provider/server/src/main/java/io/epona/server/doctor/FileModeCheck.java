package io.epona.server.doctor;

import io.epona.broker.users.UsersFile;
import io.epona.files.FileStatus;
import io.epona.server.text.ShellWord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if file modes let every user read messages or a private key. It does not rely on the directories above. */
final class FileModeCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(FileModeCheck.class);

    /** Segments, recycled segments, checkpoints and the Raft log, and what recovery has set aside of them. */
    private static final Pattern MESSAGE_FILE = Pattern.compile(".*\\.(epj|epc|rec|set-aside)|spare-\\d+\\.tmp");

    private FileModeCheck() {}

    /** @param data need not exist */
    static void run(Path data, DoctorReport report) {
        if (!data.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        // The data directory's mode does not protect the target of a link.
        Stream<Path> links = Stream.of("journal", "cluster").map(data::resolve).filter(FileModeCheck::isLink);
        Stream.concat(Stream.of(data), links)
                .filter(FileModeCheck::exposesMessages)
                .forEach(directory -> report.addWarning(
                        "data", "is world-readable: directory=" + directory, "chmod o-rwx " + ShellWord.of(directory)));
    }

    static void checkPrivateKey(Path file, DoctorReport report) {
        try {
            if (UsersFile.isReadableByOthers(file)) {
                report.addWarning("private key", "is world-readable: file=" + file, "chmod o-r " + ShellWord.of(file));
            }
        } catch (IOException e) {
            LOGGER.debug("mode cannot be checked: file={} cause={}", file, e.toString());
        }
    }

    private static boolean isLink(Path path) {
        try {
            return FileStatus.isSymbolicLink(path);
        } catch (IOException e) {
            LOGGER.debug("mode cannot be checked: file={} cause={}", path, e.toString());
            return false;
        }
    }

    private static boolean exposesMessages(Path path) {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
            if (!FileStatus.isDirectory(path)) {
                return mode.contains(PosixFilePermission.OTHERS_READ)
                        && MESSAGE_FILE.matcher(path.getFileName().toString()).matches();
            } else if (!mode.contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
            try (Stream<Path> entries = Files.list(path)) {
                return entries.anyMatch(entry -> !isLink(entry) && exposesMessages(entry));
            }
        } catch (IOException | UncheckedIOException e) {
            // A running broker deletes files, and the other checks report a directory that cannot be read.
            LOGGER.debug("mode cannot be checked: file={} cause={}", path, e.toString());
            return false;
        }
    }
}
