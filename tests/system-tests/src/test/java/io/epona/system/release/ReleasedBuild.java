package io.epona.system.release;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.epona.demo.ReleasedClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The server of an earlier build, with the effects version that its own classes state. */
public record ReleasedBuild(List<Path> jars, int effectsVersion) {
    /**
     * Returns the build that {@code epona.upgradeFrom} names, or skips the test. The property names the directory of
     * the server's jar, with the others beside it or in {@code lib}.
     */
    public static ReleasedBuild assumeGiven() throws IOException, ReflectiveOperationException {
        String directory = System.getProperty("epona.upgradeFrom", "");
        assumeFalse(
                directory.isEmpty(),
                "needs -Depona.upgradeFrom, which .ci/build-release builds from the full Git history");
        List<Path> jars;
        try (Stream<Path> files = Files.walk(Path.of(directory).toAbsolutePath(), 2)) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        assertFalse(jars.isEmpty(), "no jars: epona.upgradeFrom=" + directory);
        try (ReleasedClient classes = new ReleasedClient(jars)) {
            Class<?> effects = classes.loadClass("io.epona.broker.effects.MessageHeaderEncoder");
            return new ReleasedBuild(jars, effects.getField("SCHEMA_VERSION").getInt(null));
        }
    }

    /** Returns the options of a JVM that runs this release. */
    public List<String> jvmOptions() {
        String classPath = jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        return List.of("-XX:TieredStopAtLevel=1", "-cp", classPath);
    }
}
