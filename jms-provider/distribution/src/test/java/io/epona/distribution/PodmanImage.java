package io.epona.distribution;

import io.epona.server.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The image that Podman has built from the archive, and the host that has it. Nothing is pulled: a Debian root file
 * system that already has the JRE takes the name of the base image.
 *
 * @param home the unpacked archive, in the working directory of the host
 */
record PodmanImage(Path home, IsolatedHost host) implements AutoCloseable {
    static final String NAME = "localhost/epona";

    /** Returns the archive's directory. */
    static Path unpack(Path directory) throws IOException, InterruptedException {
        ShellCommand.run(directory, "tar", "xzf", System.getProperty("epona.archive"));
        Path home = directory.resolve("epona-" + BuildVersion.text());
        ReleaseFiles.preventTraining(home);
        return home;
    }

    /** Skips the test without root, Podman or the root file system. */
    static PodmanImage build(Path directory) throws IOException, InterruptedException {
        Path home = unpack(directory);
        String base = Files.readAllLines(home.resolve("Containerfile")).stream()
                .filter(line -> line.startsWith("FROM "))
                .findFirst()
                .orElseThrow()
                .substring("FROM ".length());
        IsolatedHost host = IsolatedHost.withImage(directory, "base-image", base);
        host.run("podman build --pull=never --format docker -t \"$1\" \"$2\"", NAME, home);
        return new PodmanImage(home, host);
    }

    /** Copies the containers' logs into the test's, and removes all containers, volumes and networks. */
    void reset() throws IOException, InterruptedException {
        host.run("for name in $(podman ps --all --format '{{.Names}}'); do echo $name:; podman logs $name 2>&1; done")
                .forEach(System.out::println);
        host.run("""
                podman rm --all --force --time 0
                podman volume prune --force
                podman network prune --force""");
    }

    @Override
    public void close() {
        host.close();
    }
}
