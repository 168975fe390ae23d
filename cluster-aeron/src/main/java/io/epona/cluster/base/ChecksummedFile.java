package io.epona.cluster.base;

import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A short text file whose last line is a checksum. */
public final class ChecksummedFile {
    private static final String CHECKSUM = "checksum=";

    private ChecksummedFile() {}

    /** Empty if it is damaged. */
    public static Optional<String> read(Path file) throws IOException {
        String content = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        String text = content.substring(0, Math.max(0, content.lastIndexOf(CHECKSUM)));
        return content.equals(sealed(text)) ? Optional.of(text) : Optional.empty();
    }

    /** Returns when the file is durable. */
    public static void write(Path file, String text) throws IOException {
        new DurableFileOperations().write(file, sealed(text).getBytes(StandardCharsets.UTF_8));
    }

    private static String sealed(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return text + CHECKSUM + crc.getValue() + "\n";
    }
}
