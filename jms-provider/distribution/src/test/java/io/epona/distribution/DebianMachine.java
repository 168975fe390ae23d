package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A disposable Debian machine: systemd in a Podman container. Commands run as an ordinary user who may use
 * {@code sudo}, and who has the archive and the package.
 */
final class DebianMachine implements AutoCloseable {
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final String IMAGE = "localhost/machine";
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    /** The capabilities count only in the container's user namespace. The unit's sandbox needs them. */
    private static final String CREATE = """
            podman create --tty --systemd=always --uidmap 0:200000:65536 --gidmap 0:200000:65536 \\
                --cap-add SYS_ADMIN,NET_ADMIN --network none "$1" /sbin/init""";

    /**
     * Unclosed TCP connections keep a stopped machine's network namespace for minutes, and it would go on answering for
     * its address. The link is therefore named after the address, and replaces any former one.
     */
    private static final String BOOT = """
            podman init "$1"
            chown -R 200000:200000 "/sys/fs/cgroup/libpod_parent/libpod-$1"
            pid=$(podman inspect --format '{{.State.Pid}}' "$1")
            ip link delete "v$2" 2>/dev/null || true
            ip link add "v$2" up master lan type veth peer name eth0 netns "$pid"
            nsenter --target "$pid" --net sh -ec "ip address add $2/24 dev eth0; ip link set eth0 up"
            podman start "$1"
            """;

    /** Its apt needs no repository, asks nothing, and takes the same version for an upgrade. */
    private static final String PROVISION = """
            useradd --create-home tester
            chmod 700 /home/tester
            printf '%s\\n' 'tester ALL=(ALL) NOPASSWD: ALL' 'Defaults env_keep+=JAVA_TOOL_OPTIONS' >/etc/sudoers.d/tester
            printf '%s;\\n' 'Dir::Etc::SourceList /dev/null' 'Dir::Etc::SourceParts /dev/null' \\
                'APT::Get::Assume-Yes true' 'APT::Get::ReInstall true' 'DPkg::Use-Pty false' >/etc/apt/apt.conf.d/99test
            echo "DefaultEnvironment='JAVA_TOOL_OPTIONS=$0'" >>/etc/systemd/system.conf
            systemctl daemon-reload""";

    private final IsolatedHost host;
    private final String container;
    private final String address;
    private final boolean ownsHost;
    private final Map<String, String> variables =
            new TreeMap<>(Map.of("PATH", "/usr/bin:/bin", "JAVA_TOOL_OPTIONS", QUICK_START));

    private DebianMachine(IsolatedHost host, String address, boolean ownsHost)
            throws IOException, InterruptedException {
        this.host = host;
        this.address = address;
        this.ownsHost = ownsHost;
        container = host.run(CREATE, IMAGE).getFirst();
    }

    /** Skips the test without root, Podman or the root file system. */
    static DebianMachine boot(Path directory) throws IOException, InterruptedException {
        IsolatedHost host = IsolatedHost.withImage(directory, "machine", IMAGE);
        host.run("ip link add lan up type bridge");
        DebianMachine machine = new DebianMachine(host, "10.7.0.253", true);
        machine.powerOn();
        host.run("podman exec \"$1\" sh -ec \"$2\" \"$3\"", machine.container, PROVISION, QUICK_START);
        for (Path file : List.of(Path.of(System.getProperty("epona.archive")), ReleaseFiles.debianPackage())) {
            host.run(
                    "podman exec -i --user tester \"$1\" sh -c 'cat >\"$HOME/$0\"' \"$2\" <\"$3\"",
                    machine.container,
                    file.getFileName(),
                    file);
        }
        return machine;
    }

    private void powerOn() throws IOException, InterruptedException {
        host.run(BOOT, container, address);
        host.await("podman exec \"$1\" systemctl is-active --quiet basic.target dbus.socket", container);
        host.await("podman exec \"$1\" systemctl is-active --quiet multi-user.target", container);
    }

    void powerOff() throws IOException, InterruptedException {
        host.run("podman stop --time 100 \"$1\"", container);
    }

    void reboot() throws IOException, InterruptedException {
        powerOff();
        powerOn();
    }

    /**
     * Boots a machine with the files of this one, which must be off. Close it before this one.
     *
     * @param copyAddress in 10.7.0.0/24
     */
    DebianMachine copy(String copyAddress) throws IOException, InterruptedException {
        DebianMachine copy = new DebianMachine(host, copyAddress, false);
        // An image from "podman commit" would have the wrong owners in a user namespace.
        host.run("""
                changes() { podman inspect --format '{{.GraphDriver.Data.UpperDir}}' "$1"; }
                cp -aT "$(changes "$1")" "$(changes "$2")"
                """, container, copy.container);
        copy.powerOn();
        return copy;
    }

    /** Sets a variable for the following commands. */
    void set(String name, Object value) {
        variables.put(name, value.toString());
    }

    /** Starts a script in the user's home directory. It ends at the first command that fails. */
    ShellCommand start(String script) throws IOException {
        List<String> words = new ArrayList<>();
        variables.forEach((name, value) -> words.add("--env=" + name + "=" + value));
        words.addAll(List.of(container, "bash", "-euo", "pipefail", "-c", script));
        return host.start("podman exec --user tester --workdir /home/tester \"$@\"", words.toArray());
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
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** The output of the service since its last start. */
    String log() {
        String script = """
                sudo journalctl --sync
                sudo journalctl --output cat "_SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID epona)"
                """;
        return assertDoesNotThrow(() -> {
            try (ShellCommand journal = start(script)) {
                return "\n" + String.join("\n", journal.exitCode() == 0 ? journal.out() : journal.err());
            }
        });
    }

    @Override
    public void close() {
        if (ownsHost) {
            host.close();
        } else {
            // The removal only frees memory before the host ends. Podman can fail in it, with "shm: device busy".
            assertDoesNotThrow(() -> host.run("podman stop --time 0 $1; podman rm $1 || true", container));
        }
    }
}
