package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Plants differences in the recorded signatures of the harness. */
class PublicApiCheckTest {
    @TempDir
    private Path directory;

    private Path recorded;
    private PublicApi api;
    private String signatures;

    @BeforeEach
    void recordSignatures() throws IOException {
        recorded = directory.resolve("recorded.sig");
        api = new PublicApi(List.of("io/epona/harness/*.java"), System.getProperty("java.class.path"), recorded);
        api.check(directory, true);
        signatures = Files.readString(recorded);
    }

    @Test
    void shouldFailUntilANewClassIsRecorded() throws IOException {
        Files.writeString(recorded, signatures.replaceFirst("CLSS .*\\.Ports\n(.+\n)+\n", ""));

        assertFails("not recorded.*io.epona.harness.Ports", () -> api.check(directory, false));
        api.check(directory, true);
        assertEquals(signatures, Files.readString(recorded));
    }

    @Test
    void shouldFailForANewMethod() throws IOException {
        Files.writeString(recorded, signatures.replaceFirst("meth .* jitOptions.*\n", ""));

        assertFails("not recorded.*io.epona.harness.Jdk", () -> api.check(directory, false));
    }

    @Test
    void shouldNotRecordTheRemovalOfAMethod() throws IOException {
        Files.writeString(recorded, signatures.replace(" jitOptions(", " formerName("));

        assertFails("incompatible.*formerName", () -> api.check(directory, true));
    }

    @Test
    void shouldFailForAnExportedPackageThatIsNotChecked() throws IOException {
        Path descriptor = Files.writeString(
                directory.resolve("descriptor"),
                "exports io.epona.harness; exports a.b; exports c to d; exports e; // Internal");

        assertFails("\\[a/b/\\*.java]", () -> api.checkExports(descriptor));
    }

    private static void assertFails(String pattern, Executable check) {
        String message = assertThrows(AssertionError.class, check).getMessage();
        assertTrue(message.matches("(?s).*" + pattern + ".*"), message);
    }
}
