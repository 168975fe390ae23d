package io.epona.server.alert;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import io.epona.cluster.AeronAgreement;
import io.epona.harness.Ports;
import io.epona.server.cli.CliProcess;
import io.epona.system.fault.ShiftedWallClock;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The process of a broker or node, with its own files, disk and clock. For one thread. */
final class ScrapedBroker {
    private static final int SCRAPE_TIMEOUT_MS = 2_000;
    private static final int CLUSTER_PORT_COUNT = 5;
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? (\\S+)$");

    final int port = Ports.next();
    final int stompPort = Ports.next();
    final int sitePort = Ports.next();
    final int clusterPort = Ports.nextRange(CLUSTER_PORT_COUNT);
    final FaultyDisk disk;
    final ShiftedWallClock clock;

    private final int probePort = Ports.next();
    private final int debugPort = Ports.next();
    private final Path directory;
    private final Map<String, Object> settings = new LinkedHashMap<>();

    /** Null while the broker is stopped. */
    private CliProcess process;

    ScrapedBroker(Path directory, Path certificate) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        disk = new FaultyDisk(directory);
        clock = ShiftedWallClock.create(directory).orElseThrow();
        set("data", file("data")).set("journal.segmentLength", "1MB").set("limits.heap", "8MB");
        // A scrub would cache the intact record before a test damages its file.
        set("journal.scrubRate", 0);
        set("port", port).set("stomp.port", stompPort).set("http.port", -1);
        set("probe.port", probePort).set("probe.metrics", true);
        set("tls.port", Ports.next()).set("tls.certificate", Files.copy(certificate, file("broker.pem")));
        String users = "ops %1$s admin\napp %1$s user\nlimited %1$s user\nbanned %1$s user\n".formatted(Login.VERIFIER);
        set("users", Files.writeString(file("users"), users)).set("anonymous", true);
        String quotas = "user:limited consumers=1 sendBytesPerSecond=100000\nuser:banned consumers=0\n";
        set("quotas", Files.writeString(file("quotas"), quotas));
    }

    /** Takes effect at the next start. */
    ScrapedBroker set(String key, Object value) {
        settings.put(key, value);
        return this;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    String uri() {
        return "epona://127.0.0.1:" + port;
    }

    long pid() {
        return process.pid();
    }

    /** Kills the process if it is running, and starts a new one without waiting for it. */
    void restart(String... jvmOptions) throws IOException {
        kill();
        Path config = Files.write(
                file("epona.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
        List<String> options = new ArrayList<>(AeronAgreement.JVM_FLAGS);
        options.add("-Xmx256m");
        // A killed node would leave its files in shared memory.
        options.add("-Daeron.dir=" + file("aeron"));
        options.add("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:" + debugPort);
        options.addAll(List.of(jvmOptions));
        Map<String, String> environment = new HashMap<>(clock.environment());
        disk.addTo(environment);
        process = CliProcess.startWithVariables(environment, options, "run", "--config", config.toString());
    }

    /** Also prints the log of the process. */
    void kill() {
        if (process != null) {
            process.close();
            process.err().forEach(line -> System.out.println(directory.getFileName() + ": " + line));
            process = null;
        }
    }

    /** Suspends the thread whose name matches, until the result is closed. */
    AutoCloseable suspend(String threadRegex) throws Exception {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(Integer.toString(debugPort));
        VirtualMachine jvm = connector.attach(arguments);
        jvm.allThreads().stream()
                .filter(thread -> thread.name().matches(threadRegex))
                .findFirst()
                .orElseThrow()
                .suspend();
        return jvm::dispose;
    }

    /** See {@link Scrape#max}. */
    double metric(String prefix) {
        return Scrape.of(List.of(this)).max(prefix);
    }

    /** Scrapes the broker, and adds the target's labels and the metric {@code up} as Prometheus does. */
    Map<String, Double> samples() {
        String target = "job=\"epona\",instance=\"" + directory.getFileName() + "\"}";
        Map<String, Double> samples = new HashMap<>();
        SAMPLE.matcher(readMetrics())
                .results()
                .forEach(sample -> samples.put(
                        sample.group(1) + "{" + (sample.group(2) == null ? "" : sample.group(2) + ",") + target,
                        Double.valueOf(sample.group(3))));
        samples.put("up{" + target, samples.isEmpty() ? 0.0 : 1.0);
        return samples;
    }

    /** Returns an empty text if the scrape fails. */
    private String readMetrics() {
        try {
            URLConnection http = URI.create("http://127.0.0.1:" + probePort + "/metrics")
                    .toURL()
                    .openConnection();
            http.setConnectTimeout(SCRAPE_TIMEOUT_MS);
            http.setReadTimeout(SCRAPE_TIMEOUT_MS);
            try (InputStream in = http.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException _) {
            return "";
        }
    }
}
