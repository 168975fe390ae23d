package io.epona.cluster.files;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file that ties a cluster directory to its node, its journal and its cluster.
 *
 * @param journalId 0 until the journal exists
 * @param clusterId 0 until the cluster has one
 * @param isCopy whether the file has another inode than when it was written, as after a restore with cp, rsync or tar
 */
record NodeIdentityFile(int node, long journalId, long clusterId, boolean isCopy) {
    private static final String FILE_NAME = "identity";
    private static final Pattern CONTENT =
            Pattern.compile("(node=(\\d) journal=(-?\\d+) cluster=(-?\\d+) inode=(-?\\d+)) checksum=(\\d+)\n");

    /** Empty if there is none, as in the directory of an earlier build, or if it is damaged. */
    static Optional<NodeIdentityFile> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        Matcher found =
                CONTENT.matcher(FileStatus.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        if (!found.matches() || !found.group(6).equals(checksum(found.group(1)))) {
            return Optional.empty();
        }
        return Optional.of(new NodeIdentityFile(
                Integer.parseInt(found.group(2)),
                Long.parseLong(found.group(3)),
                Long.parseLong(found.group(4)),
                Long.parseLong(found.group(5)) != inode(file)));
    }

    /** Returns when the file is durable. It is an original then. */
    void write(Path directory) throws IOException {
        Path draft = Files.writeString(directory.resolve(FILE_NAME + ".tmp"), "");
        String fields = "node=" + node + " journal=" + journalId + " cluster=" + clusterId + " inode=" + inode(draft);
        FileErrors.naming(
                "write", draft, () -> Files.writeString(draft, fields + " checksum=" + checksum(fields) + "\n"));
        new DurableFileOperations().replace(draft, directory.resolve(FILE_NAME));
    }

    private static String checksum(String fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.ISO_8859_1));
        return Long.toString(crc.getValue());
    }

    private static long inode(Path file) throws IOException {
        boolean isUnix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return isUnix ? (Long) Files.getAttribute(file, "unix:ino") : 0;
    }
}
