package io.epona.journal.disk;

import io.epona.files.FileStatus;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps a large file open while it is deleted, and then frees its blocks in small steps. Freeing them at once holds up
 * every fsync of the volume for tens of milliseconds if the file system discards them.
 *
 * <p>A reader that still has the file open sees it shrink. A file that already has a further hard link is left intact.
 * If anything fails, the file is freed at once, as usual. Not thread-safe.
 */
public final class GradualDeletion implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(GradualDeletion.class);
    private static final int STEP_LENGTH = 1024 * 1024;

    private final Path path;

    /** Null if the file must not be truncated. */
    private final FileChannel file;

    private boolean isConfirmed;

    /** Opens a file that is about to be deleted. */
    public GradualDeletion(Path path) {
        this.path = path;
        file = openIfUnshared(path);
    }

    private static FileChannel openIfUnshared(Path path) {
        try {
            boolean isUnshared = Files.getAttribute(path, "unix:nlink").equals(1);
            return isUnshared ? FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS) : null;
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.debug("file cannot be opened before its deletion: file={} cause={}", path, e.toString());
            return null;
        }
    }

    /** Called once the deletion has succeeded or is certain. Without this call, {@link #close} changes nothing. */
    public void confirm() {
        isConfirmed = true;
    }

    /** Frees the blocks, unless the file still has its name. Blocks. */
    @Override
    public void close() {
        try (file) {
            if (isConfirmed && file != null && file.size() > STEP_LENGTH && !FileStatus.exists(path)) {
                // Otherwise a power loss could bring the name back, with a truncated file.
                new DurableFileOperations().sync(path.toAbsolutePath().getParent());
                for (long length = file.size() - STEP_LENGTH; length > 0; length -= STEP_LENGTH) {
                    file.truncate(length);
                    // A commit that the step has held up may be waiting for this CPU.
                    Thread.yield();
                }
            }
        } catch (IOException e) {
            LOGGER.warn("deleted file cannot be freed in steps: file={} cause={}", path, e.toString());
        }
    }
}
