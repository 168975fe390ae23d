package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileCheckTest {
    @Test
    void shouldReportAnInvalidFileUntilItIsCorrected(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("epona.properties"), "port=1");
        ConfigFileCheck check = new ConfigFileCheck(file);
        assertEquals("", check.get());

        Files.writeString(file, "prot=12");
        assertTrue(check.get().contains("prot"), check::get);

        Files.writeString(file, "port=123");
        assertEquals("", check.get());
    }
}
