package io.epona.cluster.log;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The file that says that the Raft log's last file may have stale bytes after its end, instead of zeros. It holds the
 * random key with which each frame records where its write began, so that no message's body can imitate that.
 */
final class RecyclingMarker {
    private static final String FILE = "recycling";

    private RecyclingMarker() {}

    /** Empty if there is none, or a crash has interrupted its creation. No file was recycled then. */
    static OptionalLong read(StorageDirectory archive) throws IOException {
        if (!archive.list().contains(FILE)) {
            return OptionalLong.empty();
        }
        ByteBuffer key = ByteBuffer.allocate(Long.BYTES);
        try (DiskFile file = archive.openToRead(FILE)) {
            return file.read(0, key) == Long.BYTES ? OptionalLong.of(key.getLong(0)) : OptionalLong.empty();
        }
    }

    /** Returns when the file is durable. */
    static void write(StorageDirectory archive, long key) throws IOException {
        try (DiskFile file = archive.open(FILE)) {
            file.write(0, ByteBuffer.allocate(Long.BYTES).putLong(0, key));
            file.force();
        }
        archive.sync();
    }
}
