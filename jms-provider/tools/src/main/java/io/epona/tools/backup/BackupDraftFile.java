package io.epona.tools.backup;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that is written in order, and gets its name only when it is complete and fsynced. Not thread-safe; blocks. */
final class BackupDraftFile implements Closeable {
    static final String NAME = "backup.tmp";

    private final StorageDirectory directory;
    private final DiskFile file;
    private long length;
    private boolean isNamed;

    BackupDraftFile(StorageDirectory directory) throws IOException {
        this.directory = directory;
        this.file = directory.open(NAME);
        if (file.length() > 0) {
            file.close();
            throw new IOException("another process is writing to this directory: directory=" + directory);
        }
    }

    /** Deletes the draft of a process that was killed. The caller has locked the directory. */
    static void deleteLeftover(StorageDirectory directory) throws IOException {
        if (directory.list().contains(NAME)) {
            directory.delete(NAME);
        }
    }

    long length() {
        return length;
    }

    void append(ByteBuffer block) throws IOException {
        int count = block.remaining();
        file.write(length, block);
        length += count;
    }

    /** The name is durable once the directory is synced. */
    void finish(String name) throws IOException {
        try (file) {
            file.force();
        }
        directory.rename(NAME, name);
        isNamed = true;
    }

    /** Deletes the file unless it was finished. */
    @Override
    public void close() throws IOException {
        if (!isNamed) {
            file.close();
            directory.delete(NAME);
        }
    }
}
