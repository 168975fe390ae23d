package io.epona.cluster.raft;

import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.files.FileStatus;
import io.epona.journal.disk.PrivateFileModes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A node's directory in shared memory. The launch allocates all of its files, and nothing is added later. Aeron
 * recreates the driver's directory with the default mode, so only this private parent keeps other users from it.
 */
final class NodeSharedMemory {
    /** For the driver's control file and the shared streams. */
    private static final long CONTROL_SPACE = 12L << 20;

    private static final long FULL_SPACE = CONTROL_SPACE + NodeSettings.LOG_TERM_LENGTH;

    private final NodeSettings settings;
    private final Path directory;

    NodeSharedMemory(NodeSettings settings) {
        this.settings = settings;
        directory = Path.of(settings.own().aeronDirectory()).toAbsolutePath();
    }

    Path driverDirectory() {
        return directory.resolve("driver");
    }

    /**
     * Replaces what a crash has left. If the nodes of one machine do not all fit, as in a container, each keeps the
     * zeros of its {@link PrivateLogBuffers} on its disk.
     */
    PrivateLogBuffers create() throws IOException {
        delete();
        if (!FileStatus.isDirectory(directory.getParent())) {
            // The directories above may be shared with other users' nodes.
            Files.createDirectories(directory.getParent());
        }
        FileStore store = Files.getFileStore(directory.getParent());
        // The size decides, and not the free space, for which nodes that start together would race.
        long localCount = localNodeCount();
        boolean hasZerosOnDisk = localCount > 1 && store.getTotalSpace() < FULL_SPACE * localCount;
        long required = hasZerosOnDisk ? CONTROL_SPACE : FULL_SPACE;
        if (store.getUsableSpace() < required) {
            throw new IOException("shared memory is full: required=" + required + " usable=" + store.getUsableSpace()
                    + " directory=" + directory.getParent());
        }
        // This fails if another user has taken the name meanwhile.
        Files.createDirectory(directory, PrivateFileModes.ofDirectory(directory));
        Path zeros = (hasZerosOnDisk ? settings.directory() : directory).resolve("zeros");
        Files.deleteIfExists(zeros);
        return new PrivateLogBuffers(directory, zeros);
    }

    private long localNodeCount() {
        return settings.members().stream()
                .filter(member -> settings.own().sharesMachineWith(member, settings.names()))
                .count();
    }

    void delete() throws IOException {
        NodeDataDirectories.delete(directory);
    }
}
