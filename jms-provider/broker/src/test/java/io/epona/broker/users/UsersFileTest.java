package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.harness.Jdk;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.testing.Extended;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsersFileTest {
    private static final ScramVerifier VERIFIER =
            ScramVerifier.of("secret".toCharArray(), ScramVerifier.DEFAULT_ITERATIONS);

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void addUsers() throws IOException {
        file = directory.resolve("users.txt");
        UsersFile.add(file, new User("ren\u00e9", VERIFIER, Set.of(User.ADMIN)));
        UsersFile.add(file, new User("anna", VERIFIER, Set.of()));
    }

    private static List<String> names(Path file) throws IOException {
        return UsersFile.read(file).stream().map(User::name).toList();
    }

    @Test
    void shouldReadTheFileAsEditorsSaveIt() throws IOException {
        // In a handwritten file the first line is a user.
        List<String> lines = Files.readAllLines(file);
        String text = "\uFEFF" + String.join("\r\n", lines.subList(1, lines.size())) + "\r\n  # a remark\r\n";
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(file, text, charset);
            assertEquals(List.of("ren\u00e9", "anna"), names(file));
        }
        UsersFile.remove(file, "anna");
        assertEquals(List.of("ren\u00e9"), names(file));
    }

    @Test
    void shouldKeepOwnerModeAndComments() throws IOException {
        Files.writeString(file, "# ask anna\n" + Files.readString(file));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
        if (System.getProperty("user.name").equals("root")) {
            Files.setAttribute(file, "unix:uid", 65_534);
            Files.setAttribute(file, "unix:gid", 65_534);
        }
        Map<String, Object> before = new HashMap<>(Files.readAttributes(file, "unix:uid,gid,mode"));

        UsersFile.remove(file, "anna");

        assertEquals(before, Files.readAttributes(file, "unix:uid,gid,mode"));
        before.put("mode", (int) before.get("mode") | 0b010_000_000);
        assertEquals(before, Files.readAttributes(directory.resolve("users.txt.lock"), "unix:uid,gid,mode"));
        assertEquals("# ask anna", Files.readAllLines(file).getFirst());
        assertEquals(List.of("ren\u00e9"), names(file));
    }

    @Test
    void shouldKeepSymbolicAndHardLinks() throws IOException {
        Path symbolic = Files.createSymbolicLink(directory.resolve("symbolic"), file.getFileName());
        Path hard = Files.createLink(directory.resolve("hard"), file);

        UsersFile.remove(symbolic, "anna");

        assertEquals(file.getFileName(), Files.readSymbolicLink(symbolic));
        assertEquals(List.of("ren\u00e9"), names(hard));
        assertEquals(
                Set.of("users.txt", "users.txt.lock", "symbolic", "hard"),
                Set.of(directory.toFile().list()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Extended
    void shouldLoseNoEditOfConcurrentProcessesAndThreads(boolean hasLockFile) throws Exception {
        if (!hasLockFile) {
            // Not even root can open a directory for writing.
            Files.delete(directory.resolve("users.txt.lock"));
            Files.createDirectory(directory.resolve("users.txt.lock"));
        }
        String java = Jdk.tool("java");
        String classPath = System.getProperty("java.class.path");
        Process other = new ProcessBuilder(java, "-cp", classPath, Adder.class.getName(), file.toString(), "process")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertEquals(Adder.STARTED, other.getInputStream().read());
            FutureTask<Void> thread = new FutureTask<>(() -> {
                Adder.addAll(file, "thread");
                return null;
            });
            new Thread(thread).start();
            Adder.addAll(file, "test");
            thread.get();
            assertEquals(0, other.waitFor());
        } finally {
            other.destroyForcibly();
        }

        assertEquals(2 + 3 * Adder.COUNT, names(file).size());
    }

    /** Adds users, and tells its parent process when it has added the first. */
    static final class Adder {
        static final int COUNT = 20;
        static final int STARTED = '!';

        private Adder() {}

        public static void main(String[] arguments) throws IOException {
            Path file = Path.of(arguments[0]);
            UsersFile.setVerifier(file, "anna", VERIFIER);
            try (OutputStream parent = new FileOutputStream(FileDescriptor.out)) {
                parent.write(STARTED);
                addAll(file, arguments[1]);
            }
        }

        static void addAll(Path file, String prefix) throws IOException {
            for (int i = 0; i < COUNT; i++) {
                UsersFile.setVerifier(file, prefix + i, VERIFIER);
            }
        }
    }

    @Test
    void shouldKeepTheRolesWhenOnlyTheVerifierIsSet() throws IOException {
        UsersFile.setVerifier(file, "ren\u00e9", VERIFIER);

        assertEquals(Set.of(User.ADMIN), UsersFile.read(file).getFirst().roles());
    }

    @Test
    void shouldCreateTheTargetOfADanglingLink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("later"));

        UsersFile.add(link, UsersFile.read(file).get(1));

        assertEquals(List.of("anna"), names(directory.resolve("later")));
    }

    @Test
    void shouldReportTheLineInALegacyEncoding() throws IOException {
        Files.writeString(file, Files.readString(file), StandardCharsets.ISO_8859_1);

        IOException e = assertThrows(IOException.class, () -> UsersFile.read(file));
        assertEquals("text is not UTF-8, save it as UTF-8: file=" + file + " line=2", e.getMessage());
    }
}
