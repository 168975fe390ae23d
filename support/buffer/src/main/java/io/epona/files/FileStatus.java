package io.epona.files;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Examines files. A file is absent only if the file system says that there is no such file, and every other failure is
 * thrown, including a denied permission.
 *
 * <p>{@link Files#exists} and its relatives also return false after an I/O error. A caller would then start without the
 * file's data, or overwrite it.
 */
public final class FileStatus {
    private FileStatus() {}

    /** Whether there is a file of any type. Follows symbolic links. */
    public static boolean exists(Path path) throws IOException {
        return attributes(path).isPresent();
    }

    /** Follows symbolic links. */
    public static boolean isDirectory(Path path) throws IOException {
        return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
    }

    /** Follows symbolic links. */
    public static boolean isRegularFile(Path path) throws IOException {
        return attributes(path).filter(BasicFileAttributes::isRegularFile).isPresent();
    }

    /** Whether the path itself is a link, whose target need not exist. */
    public static boolean isSymbolicLink(Path path) throws IOException {
        return attributes(path, LinkOption.NOFOLLOW_LINKS)
                .filter(BasicFileAttributes::isSymbolicLink)
                .isPresent();
    }

    /** Returns 0 if the file is absent. */
    public static long size(Path path) throws IOException {
        return attributes(path).map(BasicFileAttributes::size).orElse(0L);
    }

    /** Returns the absolute path if it exists, and otherwise its nearest ancestor that does, or its root. */
    public static Path nearestExisting(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (existing.getParent() != null && !exists(existing)) {
            existing = existing.getParent();
        }
        return existing;
    }

    /** Returns all entries of a directory in any order, or none if there is no such directory. */
    public static List<Path> list(Path directory) throws IOException {
        try {
            return listExisting(directory);
        } catch (FileSystemException e) {
            if (isDirectory(directory)) {
                throw e;
            }
            return List.of();
        }
    }

    /** Like {@link #list}, but throws if there is no such directory. */
    public static List<Path> listExisting(Path directory) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            stream.forEach(entries::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return entries;
    }

    private static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options) throws IOException {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (FileSystemException e) {
            // Nothing exists below a file that is not a directory, but the JDK has no exception type for that error.
            Path parent = path.toAbsolutePath().getParent();
            if (parent == null || isDirectory(parent)) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
