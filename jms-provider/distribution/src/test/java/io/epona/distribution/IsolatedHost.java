package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * This machine's programs in the namespaces of {@code src/test/container/host.sh}, where a test can run Podman or a
 * server on any port. Closing it ends all their processes, and so does the end of this JVM.
 */
final class IsolatedHost implements AutoCloseable {
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Path directory;
    private final ShellCommand holder;
    private final String cgroup;
    /** The process that has made the namespaces. */
    private final long pid;

    private IsolatedHost(Path directory) throws IOException {
        this.directory = directory;
        String script = Path.of("src/test/container/host.sh").toAbsolutePath().toString();
        holder = ShellCommand.start(directory, Map.of(), "sh", script);
        long startNs = System.nanoTime();
        while (holder.out().isEmpty()) {
            assertTrue(holder.isAlive() && System.nanoTime() - startNs < LIMIT_NS, () -> "no host: " + holder.err());
            LockSupport.parkNanos(PAUSE_NS);
        }
        cgroup = holder.out().getFirst();
        pid = ProcessHandle.of(Long.parseLong(holder.pid()))
                .flatMap(shell -> shell.children().findFirst())
                .orElseThrow()
                .pid();
    }

    /**
     * Skips the test without root or these programs.
     *
     * @param directory where commands run
     */
    static IsolatedHost open(Path directory, String... programs) throws IOException, InterruptedException {
        ShellCommand.assumeInstalled("unshare", "nsenter", "findmnt", "ip", "curl");
        ShellCommand.assumeInstalled(programs);
        String trial = "unshare --net --mount --cgroup ip link add br0 type bridge"
                + " && test -w \"$(findmnt -fn -t cgroup2 -o TARGET)\"";
        try (ShellCommand command = ShellCommand.start(directory, Map.of(), "sh", "-c", trial)) {
            assumeTrue(
                    command.exitCode() == 0,
                    () -> "needs root, for namespaces, and a writable cgroup2 file system: " + command.err());
        }
        return new IsolatedHost(directory);
    }

    /**
     * Opens a host whose Podman has one image, or skips the test.
     *
     * @param rootFileSystem the name of a tar file that {@code .ci/full} builds into {@code -Depona.debianRoots}
     */
    static IsolatedHost withImage(Path directory, String rootFileSystem, String image)
            throws IOException, InterruptedException {
        Path tar = Path.of(System.getProperty("epona.debianRoots", ""), rootFileSystem + ".tar");
        assumeTrue(Files.exists(tar), "no Debian root file system, which .ci/full builds: file=" + tar);
        IsolatedHost host = open(directory, "podman", "runc", "iptables");
        host.run("podman import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' \"$1\" \"$2\"", tar, image);
        return host;
    }

    /** Starts a Bash script, which ends at the first command that fails. */
    ShellCommand start(String script, Object... arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of("sh", "-ec", "echo $$ >\"$0/cgroup.procs\"; exec \"$@\"", cgroup));
        words.addAll(List.of("nsenter", "--target=" + pid, "--mount", "--net", "--uts", "--ipc", "--cgroup"));
        words.addAll(List.of("--pid=/proc/" + pid + "/ns/pid_for_children", "env", "-i", "-C", directory.toString()));
        // Podman would ask systemd for a timer that runs the health check.
        words.addAll(List.of("PATH=" + System.getenv("PATH"), "HOME=/run/home", "DISABLE_HC_SYSTEMD=true"));
        words.addAll(List.of("bash", "--norc", "-euo", "pipefail", "-c", script, "bash"));
        for (Object argument : arguments) {
            words.add(argument.toString());
        }
        return ShellCommand.start(directory, Map.of(), words.toArray(new String[0]));
    }

    /** Runs a script that has to succeed, and returns what it wrote. */
    List<String> run(String script, Object... arguments) throws IOException, InterruptedException {
        try (ShellCommand command = start(script, arguments)) {
            command.closeInput();
            assertEquals(
                    0, command.exitCode(), () -> script + "\nstdout=" + command.out() + "\nstderr=" + command.err());
            return command.out();
        }
    }

    /** Repeats a script until it succeeds. */
    void await(String script, Object... arguments) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            try (ShellCommand command = start(script, arguments)) {
                if (command.exitCode() == 0) {
                    return;
                }
                assertTrue(
                        System.nanoTime() - startNs < LIMIT_NS,
                        () -> script + "\nstdout=" + command.out() + "\nstderr=" + command.err());
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Returns the path by which this JVM reaches an absolute path of the host. */
    Path path(String inside) {
        return Path.of("/proc/" + pid + "/root" + inside);
    }

    @Override
    public void close() {
        holder.closeInput();
        assertEquals(0, assertDoesNotThrow(holder::exitCode), () -> "host is not cleaned up: " + holder.err());
    }
}
