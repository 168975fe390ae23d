package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files that only the profile {@code release} builds. Without it, a test fails instead of using an earlier build's.
 */
final class ReleaseFiles {
    private ReleaseFiles() {}

    static Path zip() {
        return require("epona.zip");
    }

    static Path debianPackage() {
        return require("epona.deb");
    }

    static Path sbom() {
        return require("epona.sbom");
    }

    private static Path require(String property) {
        String path = System.getProperty(property);
        assertNotNull(path, "this test needs the release files; add -Prelease -Dgpg.skip: property=" + property);
        return Path.of(path);
    }

    /** Makes the cache of an unpacked archive unwritable, also for root, so that no training outlives a test. */
    static void preventTraining(Path home) throws IOException {
        Files.writeString(home.resolve("cache"), "");
    }
}
