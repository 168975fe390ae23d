package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.cluster.ClusterMember;
import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import io.epona.server.cli.EponaCli;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * One member of a cluster, or a single broker, across the restarts of its process. All of its output goes to one log
 * file.
 */
public final class ClusterNodeProcess {
    private static final long EXIT_TIMEOUT_MS = 60_000;
    private static final int HTTP_TIMEOUT_MS = 2_000;

    public final int number;
    final ClusterMember member;
    final int clientPort = Ports.next();

    /** Holds the data directory, and may be a file system of its own. */
    public final Path disk;

    public final Path data;
    final Path log;

    private final int httpPort = Ports.next();
    private final Path config;
    private final boolean isMember;
    private List<String> java;
    private Optional<ShiftedWallClock> clock = Optional.empty();
    private long lastActionNs;
    /** Null unless the HTTP port needs TLS and a login. Kept, since connections are reused for each factory. */
    private SSLSocketFactory tls;

    /** Null while the test keeps the node stopped. */
    private volatile ChildProcess process;

    private volatile boolean isExitExpected;

    /** @param directory of the cluster, with its {@code epona.conf} */
    ClusterNodeProcess(int number, String host, Path directory, boolean isMember) {
        this.isMember = isMember;
        this.number = number;
        member = new ClusterMember(host, Ports.nextRange(ClusterMember.PORTS));
        disk = directory.resolve("disk" + number);
        data = disk.resolve("data");
        log = directory.resolve("node" + number + ".log");
        config = directory.resolve("epona.conf");
    }

    /** Sets the command up to the main class, and with it the release, for the next start. */
    void install(List<String> newJava) {
        java = newJava;
    }

    /** Has {@link #get} use TLS and log in as a monitor. */
    void secure() {
        tls = LoopbackTls.clientContext().getSocketFactory();
    }

    /** Gives it a wall clock of its own from the next start on, if the machine allows that. */
    void installClock() throws IOException, InterruptedException {
        clock = ShiftedWallClock.create(config.getParent());
    }

    boolean hasOwnClock() {
        return clock.isPresent();
    }

    void setClock(Duration ahead) throws IOException {
        clock.orElseThrow().set(ahead);
        note("clock set: ahead=" + ahead);
    }

    public void start() throws IOException {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(EponaCli.class.getName(), "run", "--until-stdin-ends", "--log-level", "info"));
        command.addAll(List.of("--config", config.toString(), "--data", data.toString()));
        command.addAll(List.of("--port", Integer.toString(clientPort), "--http-port", Integer.toString(httpPort)));
        if (isMember) {
            command.addAll(List.of("--cluster-node", Integer.toString(number)));
        }
        note("start");
        ProcessBuilder builder = new ProcessBuilder(command);
        clock.ifPresent(own -> builder.environment().putAll(own.environment()));
        process = ChildProcess.start(builder, log);
    }

    /** Reports what the test does to this node, also in the node's log. */
    public void note(String action) throws IOException {
        lastActionNs = System.nanoTime();
        FaultLogClock.print("  " + this + ": " + action);
        Files.writeString(log, "=== " + action + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** When the test last did something to this node. */
    long lastActionNs() {
        return lastActionNs;
    }

    /** Sends SIGKILL to all of them, and then waits for their exit. */
    static void kill(List<ClusterNodeProcess> nodes) throws IOException, InterruptedException {
        nodes.forEach(ClusterNodeProcess::checkAlive);
        nodes.forEach(node -> node.process.sendKill());
        for (ClusterNodeProcess node : nodes) {
            node.awaitExit();
            node.note("killed");
        }
    }

    public void kill() throws IOException, InterruptedException {
        kill(List.of(this));
    }

    public void terminate() throws IOException, InterruptedException {
        checkAlive();
        note("SIGTERM");
        process.sendTerminate();
        assertEquals(0, awaitExit(), "exit code after SIGTERM: " + this);
    }

    /** Sends SIGKILL, and does not wait: a process cannot exit while it waits for its disk. */
    public void sendKill() {
        checkAlive();
        expectExit();
        process.sendKill();
    }

    /** Lets {@link #checkAlive} pass until the next {@link #awaitExit}. */
    public void expectExit() {
        isExitExpected = true;
    }

    /** Whether the process of the last {@link #start} runs. */
    public boolean isAlive() {
        ChildProcess current = process;
        return current != null && current.isAlive();
    }

    /** Waits for an exit that the test expects, and returns its code. */
    public int awaitExit() throws InterruptedException {
        int exitCode = process.awaitExit(EXIT_TIMEOUT_MS)
                .orElseThrow(() -> new AssertionError("process does not exit: " + this));
        process = null;
        isExitExpected = false;
        return exitCode;
    }

    void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        checkAlive();
        process.signal(name);
        note("SIG" + name);
    }

    /** Fails if the process has exited unexpectedly. */
    void checkAlive() {
        ChildProcess current = process;
        if (current != null && !current.isAlive() && !isExitExpected) {
            throw new AssertionError("process has exited by itself: " + this + " exitCode=" + current.exitCode());
        }
    }

    /** Ends the process, if there is one, in whatever state it is. */
    void destroy() {
        ChildProcess current = process;
        if (current != null) {
            current.kill();
        }
    }

    /** The lines of its log, over all starts, that contain a text. */
    public List<String> logged(String text) {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains(text))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The body of a page of its HTTP port; empty unless the status is 200. */
    Optional<String> get(String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create((tls == null ? "http" : "https") + "://127.0.0.1:" + httpPort + path)
                            .toURL()
                            .openConnection(Proxy.NO_PROXY);
            if (connection instanceof HttpsURLConnection secured) {
                byte[] login = (Login.MONITOR.user() + ":" + Login.PASSWORD).getBytes(StandardCharsets.UTF_8);
                secured.setSSLSocketFactory(tls);
                secured.setRequestProperty(
                        "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
            }
            connection.setConnectTimeout(HTTP_TIMEOUT_MS);
            connection.setReadTimeout(HTTP_TIMEOUT_MS);
            try (InputStream body = connection.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "node " + number;
    }
}
