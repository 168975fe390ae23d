package io.epona.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the installer from a directory that is laid out as in the archive. */
public final class WildFlyInstaller {
    private static final Path SOURCES = Path.of("../integrations/wildfly-extension/src/main/installer");

    private final Path directory;

    /** @param parent where the installer's files are put, with the adapter and the extension of this build */
    public WildFlyInstaller(Path parent) throws IOException {
        directory = Files.createDirectories(parent.resolve("jakarta-ee").resolve("wildfly"));
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Path adapter = Path.of(System.getProperty("epona.archives") + ".rar");
        Files.copy(adapter, directory.resolveSibling(adapter.getFileName()));
        Files.copy(Path.of(System.getProperty("epona.extension")), directory.resolve("epona-wildfly.jar"));
    }

    /**
     * Blocks until the installer has exited.
     *
     * @param base the server's directory
     * @throws IOException with the installer's output, if it fails
     */
    public void run(Path base, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("install.sh").toString()));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("JBOSS_BASE_DIR", base.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        if (builder.start().waitFor() != 0) {
            throw new IOException(Files.readString(log));
        }
    }
}
