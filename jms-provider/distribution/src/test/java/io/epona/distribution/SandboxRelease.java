package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.distribution.ContainerSandbox.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A release of the chart with users and TLS, whose pods run in a sandbox. The test plays the StatefulSet controller.
 */
final class SandboxRelease implements AutoCloseable {
    final ContainerSandbox sandbox;

    private RenderedChart chart;
    private final Path directory;
    private final Path secrets;
    private final String name;
    /** Added to the last byte of each address. */
    private final int hostOffset;

    private final Map<Integer, Container> pods = new TreeMap<>();

    /** @param secrets made by {@link #createSecrets} */
    SandboxRelease(Path directory, ContainerImage image, Path secrets, String values) throws Exception {
        this.directory = directory;
        this.secrets = secrets;
        name = "epona";
        hostOffset = 0;
        chart = RenderedChart.of(directory, RenderedChart.REQUIRED + "," + values);
        ShellCommand.run(directory, "cp", "-R", secrets + "/epona-users", secrets + "/epona-tls", ".");
        sandbox = new ContainerSandbox(directory, image);
    }

    /** The release {@code epona-b}, in the sandbox of another one, which closes it. */
    SandboxRelease(SandboxRelease first, String values) throws IOException, InterruptedException {
        directory = first.directory;
        secrets = first.secrets;
        sandbox = first.sandbox;
        name = "epona-b";
        hostOffset = 100;
        upgrade(values);
    }

    /** Runs the commands of the manual, and puts each Secret into a directory. */
    static void createSecrets(Path directory, ContainerImage image) throws IOException, InterruptedException {
        // Without the launcher, which has no cache here.
        String script = """
                epona() { "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$0/lib/*" io.epona.server.cli.EponaCli "$@"; }
                mkdir epona-users epona-tls
                echo 'correct horse' >password
                epona users add ops --roles admin --password-file password --file epona-users/users.txt
                epona certificate create --host '*.epona-nodes.messaging.svc.cluster.local' \\
                    --host epona-0.messaging.svc --host epona-1.messaging.svc --host epona-2.messaging.svc \\
                    --host '*.epona-b-nodes.messaging.svc.cluster.local' \\
                    --host epona-b-0.messaging.svc --host epona-b-1.messaging.svc --host epona-b-2.messaging.svc
                cp certificates/broker.pem epona-tls/tls.crt
                cp certificates/broker.pem epona-tls/tls.key
                cp certificates/authority.pem epona-tls/ca.crt""";
        ShellCommand.run(
                Files.createDirectories(directory),
                "sh",
                "-ec",
                script,
                image.home().toString());
    }

    Container pod(int index) {
        return pods.get(index);
    }

    /** Starts a pod that DNS does not know yet, with the address that ends in {@code host}. */
    void start(int index, int host) throws Exception {
        pods.put(index, sandbox.run(chart.spec(index, directory), hostOffset + host));
        sandbox.expose(pod(index), chart.serviceName(index), hostOffset + index + 1);
    }

    /** Changes the revision that pods are created from. */
    void upgrade(String values) throws IOException, InterruptedException {
        chart = RenderedChart.of(directory, name, RenderedChart.REQUIRED + "," + values);
    }

    /** Deletes a pod, running or not, and creates it from the latest revision. */
    void recreate(int index) throws Exception {
        sandbox.remove(pods.remove(index));
        start(index, 10 + index);
        sandbox.publish(pod(index));
    }

    /** Waits until a pod's container fails, restarts it as the kubelet does, and returns what it had logged. */
    String restartAfterFailure(int index) throws IOException, InterruptedException {
        ShellCommand failed = pod(index).process();
        assertNotEquals(0, failed.exitCode());
        pods.put(index, sandbox.restart(pod(index)));
        return failed.out() + " " + failed.err();
    }

    /** Waits for the startup probe, and only then publishes the pod's name. */
    void publish(int index) throws Exception {
        sandbox.await(() -> passes(index, "startupProbe"), "pod starts: index=" + index);
        sandbox.publish(pod(index));
    }

    void delete(int index) throws IOException, InterruptedException {
        assertEquals(0, sandbox.remove(pods.remove(index)), "graceful shutdown");
    }

    /**
     * Runs a script with the stand-ins for {@code helm} and {@code kubectl}. If it installs the release anew, the pods
     * are replaced.
     */
    void run(String script) throws Exception {
        Path manifests = directory.resolve("manifests.yaml");
        Files.writeString(manifests, "");
        Path processes = Files.createDirectories(directory.resolve("pods"));
        for (int index : pods.keySet()) {
            Files.writeString(
                    processes.resolve(chart.podName(index)),
                    pod(index).process().pid());
        }
        String standIns =
                Path.of("src/test/container/kubernetes.sh").toAbsolutePath().toString();
        ShellCommand.run(
                directory,
                "bash",
                "-eo",
                "pipefail",
                "-c",
                ". \"$0\"; CLIENT_ROOT=$1\n" + script,
                standIns,
                secrets.toString());
        if (Files.size(manifests) > 0) {
            replacePods(new RenderedChart(YamlNode.documents(Files.readAllLines(manifests))));
        }
    }

    private void replacePods(RenderedChart installed) throws Exception {
        for (Container pod : pods.values()) {
            sandbox.remove(pod);
        }
        chart = installed;
        startAll();
    }

    /** Starts all pods with their names, and waits until they are ready. */
    void startAll() throws Exception {
        for (int index = 0; index < chart.replicas(); index++) {
            start(index, 10 + index);
            sandbox.publish(pod(index));
        }
        if (chart.container().at("readinessProbe").isPresent()) {
            awaitReady();
            return;
        }
        for (Container pod : pods.values()) {
            Path program = Path.of("/proc", pod.process().pid(), "comm");
            sandbox.await(
                    () -> Files.readString(program)
                            .strip()
                            .equals(pod.spec().command().getFirst()),
                    "container runs");
        }
    }

    /** @param probe the name of a probe of the container */
    boolean passes(int index, String probe) throws IOException, InterruptedException {
        YamlNode spec = chart.container().at(probe);
        if (spec.at("exec").isPresent()) {
            List<String> command = new ArrayList<>(List.of("timeout", spec.text("timeoutSeconds")));
            spec.at("exec", "command").items().forEach(word -> command.add(word.text()));
            return sandbox.exec(pod(index), command).exitCode() == 0;
        }
        String port = chart.port(spec.text("httpGet", "port"));
        List<String> response =
                sandbox.get(pod(index), port, spec.text("httpGet", "path"), spec.text("timeoutSeconds"));
        return response.getLast().equals("200");
    }

    void awaitReady() throws Exception {
        for (int index : pods.keySet()) {
            sandbox.await(() -> passes(index, "readinessProbe"), "pod is ready: index=" + index);
        }
    }

    /** The value of a series on the probe port; NaN if it is absent. */
    double metric(int index, String series) throws IOException, InterruptedException {
        return sandbox.get(pod(index), chart.port("probes"), "/metrics", "30").stream()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElse(Double.NaN);
    }

    /** The highest value of a series on any pod; 0 if none has it. */
    double highest(String series) throws IOException, InterruptedException {
        double highest = 0;
        for (int index : pods.keySet()) {
            double value = metric(index, series);
            highest = value > highest ? value : highest;
        }
        return highest;
    }

    /** Starts an {@code epona} command that connects with the chart's URI, as the user {@code ops}. */
    ShellCommand client(String command) throws IOException {
        String url = chart.uri() + "?tlsTrust=/client/epona-tls/ca.crt&connectTimeoutMs=30000";
        String script = "exec epona " + command + " --url \"$0\" --user ops --password-file /client/password";
        return sandbox.client(secrets, "sh", "-c", script, url);
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
