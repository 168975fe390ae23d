package io.epona.system.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Leaves a killed node's Raft log as a power loss in the middle of a write does: it ends in a frame of which only the
 * first sector has reached the disk. The frame is added, since any frame that the log has may have been acknowledged.
 */
final class TornRaftWrite {
    private static final int SECTOR_SIZE = 512;
    private static final int FRAME_LENGTH = 2 * SECTOR_SIZE;

    // Aeron's data frames.
    private static final int HEADER_LENGTH = 32;
    private static final int ALIGNMENT = 32;
    private static final int TERM_OFFSET_FIELD = 8;
    private static final int MIN_TERM_LENGTH = 64 * 1024;

    private TornRaftWrite() {}

    static void append(ClusterNodeProcess node) throws IOException {
        boolean hasArchive = Files.isDirectory(node.data.resolve("cluster/archive"));
        List<Path> files = new ArrayList<>(hasArchive ? FileKind.RAFT_LOG.files(node) : List.of());
        Collections.reverse(files);
        for (Path path : files) {
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                // A file that is prepared for later use is empty.
                if (header(file, 0).getInt(0) > 0) {
                    node.note(append(file) + " file=" + node.data.relativize(path));
                    return;
                }
            }
        }
        node.note("nothing torn, there is no Raft log");
    }

    private static String append(FileChannel file) throws IOException {
        long last = 0;
        long end = 0;
        for (int length = header(file, 0).getInt(0);
                length > 0;
                length = header(file, end).getInt(0)) {
            last = end;
            end += (length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        }
        if (end % MIN_TERM_LENGTH == 0 || end % MIN_TERM_LENGTH + FRAME_LENGTH > MIN_TERM_LENGTH) {
            return "nothing torn, the frame might cross a term buffer: offset=" + end;
        }
        ByteBuffer frame = ByteBuffer.allocate(SECTOR_SIZE - (int) (end % SECTOR_SIZE))
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(header(file, last));
        while (frame.hasRemaining()) {
            frame.put((byte) 't');
        }
        frame.putInt(0, FRAME_LENGTH).putInt(TERM_OFFSET_FIELD, frame.getInt(TERM_OFFSET_FIELD) + (int) (end - last));
        file.write(frame.flip(), end);
        return "write torn: offset=" + end;
    }

    /** All zeros behind the end of the file. */
    private static ByteBuffer header(FileChannel file, long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        file.read(header, offset);
        return header.clear();
    }
}
