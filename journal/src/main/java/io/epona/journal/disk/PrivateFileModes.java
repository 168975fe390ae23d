package io.epona.journal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates the files and directories that hold messages for their owner and group, with no access for other users. The
 * umask may restrict them further. The mode is part of the creation, so nothing is ever open in between, and what
 * exists keeps its mode. A file system without POSIX permissions applies its own defaults.
 *
 * <p>The umask alone decides whether the group may write a broker's storage, because brokers with different user ids
 * may take turns on it. The group can never write a copy, such as a backup or an export.
 */
public final class PrivateFileModes {
    private PrivateFileModes() {}

    /** Opens a storage file, which is private if the options create it. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), ofStorageFile(file));
    }

    /** Creates a storage directory and any missing parents. {@link DurableFileOperations#create} also syncs them. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, ofStorageDirectory(directory));
    }

    static FileAttribute<?>[] ofStorageFile(Path file) {
        return of(file, "rw-rw----");
    }

    static FileAttribute<?>[] ofStorageDirectory(Path directory) {
        return of(directory, "rwxrwx---");
    }

    /** Mode 640. */
    public static FileAttribute<?>[] ofFile(Path file) {
        return of(file, "rw-r-----");
    }

    /** Mode 600, for a password or a key. */
    public static FileAttribute<?>[] ofSecret(Path file) {
        return of(file, "rw-------");
    }

    /** Mode 750. */
    public static FileAttribute<?>[] ofDirectory(Path directory) {
        return of(directory, "rwxr-x---");
    }

    private static FileAttribute<?>[] of(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
