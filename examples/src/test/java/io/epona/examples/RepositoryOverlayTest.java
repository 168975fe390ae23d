package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryOverlayTest {
    @TempDir
    private Path root;

    @Test
    void shouldHideAnInstalledEponaAndLeaveItUnchanged() throws IOException {
        write("user/io/epona/client.jar", "installed");
        write("staged/io/epona/client.jar", "built");

        try (RepositoryOverlay overlay = overlay()) {
            assertEquals("built", Files.readString(overlay.directory().resolve("io/epona/client.jar")));
            write("overlay/io/epona/broker.jar", "built");
        }

        assertEquals("installed", Files.readString(root.resolve("user/io/epona/client.jar")));
        assertFalse(Files.exists(root.resolve("user/io/epona/broker.jar")));
    }

    @Test
    void shouldKeepDownloadsOfKnownAndNewGroupsInTheUsersRepository() throws IOException {
        List<String> downloads = List.of("org/known/b.jar", "io/fresh/c.jar", "fresh/d.jar");
        write("user/org/known/a.jar", "cached");

        try (RepositoryOverlay overlay = overlay()) {
            assertEquals("cached", Files.readString(overlay.directory().resolve("org/known/a.jar")));
            for (String download : downloads) {
                write("overlay/" + download, download);
            }
        }

        for (String download : downloads) {
            assertEquals(download, Files.readString(root.resolve("user/" + download)));
        }
        assertEquals("cached", Files.readString(root.resolve("user/org/known/a.jar")));
        assertFalse(Files.exists(root.resolve("overlay")));
    }

    private RepositoryOverlay overlay() throws IOException {
        return new RepositoryOverlay(root.resolve("overlay"), root.resolve("staged"), root.resolve("user"));
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content);
    }
}
