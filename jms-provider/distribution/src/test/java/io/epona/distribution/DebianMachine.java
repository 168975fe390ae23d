package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A disposable Debian machine: an overlay on this machine's files, with mount, network and process namespaces of its
 * own. Commands run as an ordinary user who has the archive and the package. Scripts in {@code src/test/deb} stand in
 * for {@code sudo} and systemd.
 */
final class DebianMachine implements AutoCloseable {
    private static final String BOOT =
            Path.of("src/test/deb/boot.sh").toAbsolutePath().toString();
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path directory;
    private final Path layer;
    /**
     * Holds the namespaces. It ends with its standard input, and so with this JVM, and all of the machine's processes
     * with it.
     */
    private final ShellCommand init;

    private final Map<String, String> variables = new TreeMap<>(Map.of(
            "PATH", "/usr/bin:/bin",
            "HOME", "/home/tester",
            "JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));

    private DebianMachine(Path directory, String... arguments) throws IOException {
        this.directory = directory;
        layer = Files.createTempDirectory(directory, "machine");
        List<String> words = new ArrayList<>(List.of(
                "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "sh", BOOT, layer.toString()));
        words.addAll(List.of(arguments));
        init = ShellCommand.start(directory, Map.of(), words.toArray(new String[0]));
        long startNs = System.nanoTime();
        while (init.out().isEmpty()) {
            assertTrue(init.isAlive() && System.nanoTime() - startNs < LIMIT_NS, () -> "no boot: " + init.err());
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Skips the test if this is not Debian, or if it cannot make namespaces. */
    static DebianMachine boot(Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/apt")), "no Debian");
        ContainerSandbox.assumeAvailable(directory);
        return new DebianMachine(
                directory,
                System.getProperty("epona.archive"),
                ReleaseFiles.debianPackage().toString());
    }

    /** Boots a machine with a copy of this one's files, which must be at rest. */
    DebianMachine copy() throws IOException {
        return new DebianMachine(directory, "/proc/" + init.pid() + "/root" + layer + "/upper");
    }

    /** Makes this machine the switch of a network. */
    void openNetwork(String address) throws IOException, InterruptedException {
        configureNetwork("ip link add br0 address 02:00:00:00:00:01 type bridge; ip address add " + address
                + "/24 dev br0; ip link set br0 up");
    }

    /** Connects another machine to this one's network. */
    void connect(DebianMachine other, String address) throws IOException, InterruptedException {
        configureNetwork("ip link add v%1$s type veth peer name eth0 netns %1$s; ip link set v%1$s master br0 up"
                .formatted(other.init.pid()));
        other.configureNetwork("ip address add " + address + "/24 dev eth0; ip link set eth0 up");
    }

    private void configureNetwork(String script) throws IOException, InterruptedException {
        ShellCommand.run(directory, "nsenter", "--net", "--target", init.pid(), "sh", "-ec", script);
    }

    /** Sets a variable for the following commands. */
    void set(String name, Object value) {
        variables.put(name, value.toString());
    }

    /** Starts a script in the user's home directory. It ends at the first command that fails. */
    ShellCommand start(String script) throws IOException {
        String enter = "nsenter --mount --net --target " + init.pid() + " --pid=/proc/" + init.pid()
                + "/ns/pid_for_children chroot";
        String user = "setpriv --reuid tester --regid tester --clear-groups --inh-caps +setuid,+setgid"
                + " --ambient-caps +setuid,+setgid env -i -C /home/tester";
        List<String> words = new ArrayList<>(List.of(enter.split(" ")));
        words.add(layer.resolve("root").toString());
        words.addAll(List.of(user.split(" ")));
        variables.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
        return ShellCommand.start(directory, Map.of(), words.toArray(new String[0]));
    }

    /** Runs a script that has to succeed, and returns what it wrote. */
    List<String> run(String script) throws IOException, InterruptedException {
        return finish(start(script), script);
    }

    /** Waits for a script of {@link #start} that has to succeed, and returns what it wrote. */
    List<String> finish(ShellCommand command, String script) throws IOException, InterruptedException {
        try (command) {
            command.closeInput();
            assertEquals(
                    0,
                    command.exitCode(),
                    () -> script + "\nstdout=" + command.out() + "\nstderr=" + command.err() + log());
            return command.out();
        }
    }

    /** Repeats a script until it succeeds. */
    void await(String script) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            try (ShellCommand command = start(script)) {
                if (command.exitCode() == 0) {
                    return;
                }
                assertTrue(System.nanoTime() - startNs < LIMIT_NS, () -> script + "\nstderr=" + command.err() + log());
            }
            LockSupport.parkNanos(2 * PAUSE_NS);
        }
    }

    /** The output of the service since its last start. */
    String log() {
        try {
            return "\n"
                    + Files.readString(Path.of("/proc/" + init.pid() + "/root" + layer + "/root/var/log/epona.log"));
        } catch (IOException e) {
            return "\nno log: " + e;
        }
    }

    @Override
    public void close() {
        init.close();
    }
}
