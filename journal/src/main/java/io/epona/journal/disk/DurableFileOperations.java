package io.epona.journal.disk;

import io.epona.files.FileStatus;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Directory operations that survive a power loss.
 *
 * <p>Syncing a file is not enough. Its name is stored in its directory, and the directory's name in the parent, so each
 * must be synced too, and a file's content must be synced before it is renamed into place. Every file that Epona
 * permanently creates, renames or replaces therefore goes through this class; locks and temporary files need not.
 *
 * <p>Thread-safe. Every method blocks until its change is durable.
 */
public final class DurableFileOperations {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DurableFileOperations.class);

    private static final int REWRITE_LENGTH = 256 * 1024;

    private final Sync sync;

    /** Syncs one directory. */
    @FunctionalInterface
    public interface Sync {
        void sync(Path directory) throws IOException;
    }

    /** Operates on the real file system. */
    public DurableFileOperations() {
        this(DurableFileOperations::force);
    }

    /** Syncs directories through this function, so that a test can observe or interrupt each step. */
    public DurableFileOperations(Sync sync) {
        this.sync = sync;
    }

    private static void force(Path directory) throws IOException {
        // Windows opens no directories and logs their changes itself.
        if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows")) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            } catch (IOException e) {
                throw FileErrors.of("fsync", directory, e);
            }
        }
    }

    /** Makes all changes to a directory's entries durable. */
    public void sync(Path directory) throws IOException {
        sync.sync(directory);
    }

    /**
     * Creates a directory and any missing parents, closed to other users. An existing one may have just been created by
     * a killed process or a script, so the whole path is synced, as far as this process can read the directories that
     * it did not create.
     */
    public void create(Path directory) throws IOException {
        create(directory, PrivateFileModes.ofStorageDirectory(directory));
    }

    /** Like {@link #create(Path)}, but only the owner can write to what it creates, whatever the umask is. */
    public void createPrivate(Path directory) throws IOException {
        create(directory, PrivateFileModes.ofDirectory(directory));
    }

    private void create(Path directory, FileAttribute<?>[] attributes) throws IOException {
        Path found = FileStatus.nearestExisting(directory).toRealPath();
        Files.createDirectories(directory, attributes);
        for (Path at = directory.toRealPath().getParent(); at != null; at = at.getParent()) {
            try {
                sync.sync(at);
            } catch (IOException e) {
                if (at.startsWith(found)) {
                    throw e;
                }
                LOGGER.info("cannot sync a parent directory: directory={} cause={}", at, e.toString());
                return;
            }
        }
    }

    /** Makes a directory and all its content durable. */
    public void syncAll(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.toList()) {
                if (FileStatus.isDirectory(each)) {
                    sync(each);
                } else {
                    forceFile(each);
                }
            }
        }
    }

    private static void forceFile(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        } catch (IOException e) {
            throw FileErrors.of("fsync", file, e);
        }
    }

    /**
     * Writes a range of a file again, as far as the file reaches, and syncs it. Use this before trusting what an
     * earlier process or attempt has written but not synced: after a failed write-back, Linux keeps the pages readable
     * and marks them clean, so that another fsync alone would succeed without writing them.
     */
    public static void rewrite(DiskFile file, long from, long to) throws IOException {
        long end = Math.min(to, file.length());
        ByteBuffer bytes = ByteBuffer.allocate(REWRITE_LENGTH);
        for (long offset = from; offset < end; offset += REWRITE_LENGTH) {
            file.read(offset, bytes.clear().limit((int) Math.min(REWRITE_LENGTH, end - offset)));
            file.write(offset, bytes.flip());
        }
        file.force();
    }

    /** Like {@link #rewrite(DiskFile, long, long)}, for a file that exists. */
    public static void rewrite(Path file, long from, long to) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try (DiskFile opened = new FileChannelDiskFile(file, channel)) {
            rewrite(opened, from, to);
        }
    }

    /** Atomically replaces a file's content, through a draft beside it. */
    public void write(Path file, byte[] content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".tmp");
        replace(FileErrors.naming("write", draft, () -> Files.write(draft, content)), file);
    }

    /** Like {@link #write(Path, byte[])}, in UTF-8. */
    public void write(Path file, String content) throws IOException {
        write(file, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Atomically replaces a file with a finished one: a crash leaves either the old or the new content. */
    public void replace(Path draft, Path target) throws IOException {
        forceFile(draft);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync.sync(target.toAbsolutePath().getParent());
    }

    /** Durably renames a directory, whose files are already durable, within its parent. */
    public void rename(Path from, Path to) throws IOException {
        sync.sync(from);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync.sync(to.toAbsolutePath().getParent());
    }
}
