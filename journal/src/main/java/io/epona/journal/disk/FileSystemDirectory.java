package io.epona.journal.disk;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A {@link StorageDirectory} backed by a directory of the file system. */
public final class FileSystemDirectory implements StorageDirectory {
    private final Path directory;
    private final FileAttribute<?>[] newFileAttributes;
    private final DurableFileOperations operations = new DurableFileOperations();

    private volatile FileStore store;

    /** The directory must exist. New files are closed to other users. */
    public FileSystemDirectory(Path directory) {
        this(directory, PrivateFileModes.ofStorageFile(directory));
    }

    private FileSystemDirectory(Path directory, FileAttribute<?>[] newFileAttributes) {
        this.directory = directory;
        this.newFileAttributes = newFileAttributes;
    }

    /** An existing directory whose new files only the owner can write, whatever the umask is. */
    public static FileSystemDirectory withPrivateFiles(Path directory) {
        return new FileSystemDirectory(directory, PrivateFileModes.ofFile(directory));
    }

    @Override
    public List<String> list() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : FileStatus.listExisting(directory)) {
            if (FileStatus.isRegularFile(file)) {
                names.add(file.getFileName().toString());
            }
        }
        return names;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new FileChannelDiskFile(
                directory.resolve(name),
                FileChannel.open(
                        directory.resolve(name),
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                        newFileAttributes));
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
        return new FileChannelDiskFile(
                directory.resolve(name), FileChannel.open(directory.resolve(name), StandardOpenOption.READ));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void deleteGradually(String name) throws IOException {
        try (GradualDeletion deletion = new GradualDeletion(directory.resolve(name))) {
            delete(name);
            deletion.confirm();
        }
    }

    @Override
    public void sync() throws IOException {
        operations.sync(directory);
    }

    @Override
    public long usableSpace() throws IOException {
        return store().getUsableSpace();
    }

    /** Finding the store parses the mount table, which is too slow for each step of the journal's maintenance. */
    private FileStore store() throws IOException {
        if (store == null) {
            store = Files.getFileStore(directory);
        }
        return store;
    }

    @Override
    public boolean mayHaveQuota() throws IOException {
        return MountQuotas.mayHaveQuota(store());
    }

    @Override
    public String type() throws IOException {
        return store().type();
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
