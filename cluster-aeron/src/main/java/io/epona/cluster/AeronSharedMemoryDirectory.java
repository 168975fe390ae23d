package io.epona.cluster;

import io.epona.cluster.files.NodeDataDirectories;
import java.io.IOException;
import java.nio.file.Path;

/** Aeron's shared-memory directory of a running node; on disk where there is no memory file system. */
public final class AeronSharedMemoryDirectory {
    private AeronSharedMemoryDirectory() {}

    /** Deletes the directory of a local node that was killed and will not restart. */
    public static void free(ClusterMember node) throws IOException {
        NodeDataDirectories.delete(Path.of(node.endpoints().aeronDirectory()));
    }
}
