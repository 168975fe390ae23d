package io.epona.cluster;

import io.aeron.CommonContext;
import io.epona.cluster.files.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** What a node shares with itself while it runs: memory if there is some with a file system, else files. */
public final class NodeMemory {
    private NodeMemory() {}

    /** The name is the same after a crash, so that a start replaces what was left. */
    static String directory(ClusterMember node) {
        return CommonContext.getAeronDirectoryName() + "-epona-" + node.port();
    }

    /** Frees that of a node on this machine which was killed and does not come back. */
    public static void free(ClusterMember node) throws IOException {
        NodeDirectory.delete(Path.of(directory(node)));
    }
}
