package io.epona.cluster.files;

import io.epona.cluster.base.ChecksummedFile;
import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with a node's {@link RecordedMembers}. Earlier builds neither write nor read it. */
public final class MemberListFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberListFile.class);
    private static final String FILE_NAME = "members";

    private MemberListFile() {}

    /** Reads the record in a node's cluster directory. Returns empty if the file is missing or damaged. */
    public static Optional<RecordedMembers> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!FileStatus.exists(file)) {
            return Optional.empty();
        }
        Optional<RecordedMembers> found = ChecksummedFile.read(file).flatMap(RecordedMembers::parse);
        if (found.isEmpty()) {
            LOGGER.warn("recorded member list is damaged, and is taken from the other nodes: file={}", file);
        }
        return found;
    }

    /** Returns when the file is durable. */
    static void write(Path directory, RecordedMembers members) throws IOException {
        ChecksummedFile.write(directory.resolve(FILE_NAME), members.text());
    }
}
