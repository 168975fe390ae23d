package io.epona.cluster.files;

import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with a node's {@link RecordedMembers}. Earlier releases neither write nor read it. */
final class MemberListFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberListFile.class);
    private static final String FILE_NAME = "members";
    private static final String CHECKSUM = "checksum=";

    private MemberListFile() {}

    /** Empty if there is none, or if it is damaged. */
    static Optional<RecordedMembers> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String content = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        String text = content.substring(0, Math.max(0, content.lastIndexOf(CHECKSUM)));
        Optional<RecordedMembers> found = content.equals(sealed(text)) ? RecordedMembers.parse(text) : Optional.empty();
        if (found.isEmpty()) {
            LOGGER.warn("recorded member list is damaged, and is taken from the other nodes: file={}", file);
        }
        return found;
    }

    /** Returns when the file is durable. */
    static void write(Path directory, RecordedMembers members) throws IOException {
        new DurableFileOperations()
                .write(directory.resolve(FILE_NAME), sealed(members.text()).getBytes(StandardCharsets.UTF_8));
    }

    private static String sealed(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return text + CHECKSUM + crc.getValue() + "\n";
    }
}
