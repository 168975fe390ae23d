package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.distribution.ContainerSpec.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands in for a container engine. Each container has its own network and mount namespaces, on a bridge in a further
 * namespace, the hub, where clients and probes run. Nothing connects them to this machine's network. Hosts files play
 * the part of DNS.
 */
final class ContainerSandbox implements AutoCloseable {
    /** That of an overlay network with VXLAN. */
    private static final int MTU = 1_450;

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path directory;
    private final ContainerImage image;
    private final Deque<ShellCommand> processes = new ArrayDeque<>();
    private final List<Container> containers = new ArrayList<>();
    private final Map<String, String> dns = new HashMap<>();
    private final ShellCommand hub;

    /** @param network holds the network namespace */
    record Container(ContainerSpec spec, String address, ShellCommand network, ShellCommand process, Path hosts) {}

    /** Skips the test if this machine cannot make namespaces. */
    static void assumeAvailable(Path directory) throws IOException, InterruptedException {
        ShellCommand.assumeInstalled("unshare", "nsenter", "setpriv", "ip", "curl");
        try (ShellCommand trial = ShellCommand.start(
                directory, Map.of(), "unshare", "--net", "--mount", "ip", "link", "add", "br0", "type", "bridge")) {
            assumeTrue(trial.exitCode() == 0, () -> "needs root, for network namespaces: " + trial.err());
        }
    }

    ContainerSandbox(Path directory, ContainerImage image) throws Exception {
        assumeAvailable(directory);
        this.directory = directory;
        this.image = image;
        hub = newNetwork();
        shell(hub, "ip link add br0 type bridge; ip address add 10.7.0.254/24 dev br0; ip link set br0 up");
        writeHosts();
    }

    /** The process ends with its standard input, and so with this JVM. */
    private ShellCommand newNetwork() throws Exception {
        ShellCommand holder = start("unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat");
        await(() -> !holder.out().isEmpty(), "network namespace exists");
        return holder;
    }

    private ShellCommand start(String... words) throws IOException {
        processes.push(ShellCommand.start(directory, Map.of(), words));
        return processes.peek();
    }

    private void shell(ShellCommand network, String script) throws IOException, InterruptedException {
        ShellCommand.run(directory, "nsenter", "--net", "--target", network.pid(), "sh", "-ec", script);
    }

    /**
     * Starts a container, whose name only it can resolve until {@link #publish}.
     *
     * @param host the last byte of its address
     */
    Container run(ContainerSpec spec, int host) throws Exception {
        String address = "10.7.0." + host;
        ShellCommand network = newNetwork();
        // An address keeps its MAC address, so that no ARP cache goes stale.
        shell(hub, """
                ip link add veth%1$d mtu %2$d type veth peer name eth0 address 02:00:00:00:00:%1$02x mtu %2$d netns %3$s
                ip link set veth%1$d master br0 up""".formatted(host, MTU, network.pid()));
        shell(network, "ip address add " + address + "/24 dev eth0; ip link set eth0 up");
        Path hosts = Files.writeString(directory.resolve("hosts-" + network.pid()), hosts(spec.dnsName(), address));
        return launch(spec, address, network, hosts);
    }

    /** Starts a container again that has exited, with the same address and volumes. */
    Container restart(Container container) throws IOException {
        containers.remove(container);
        return launch(container.spec(), container.address(), container.network(), container.hosts());
    }

    private Container launch(ContainerSpec spec, String address, ShellCommand network, Path hosts) throws IOException {
        List<String> command = new ArrayList<>(spec.command().isEmpty() ? image.words("ENTRYPOINT") : spec.command());
        command.addAll(spec.command().isEmpty() && spec.arguments().isEmpty() ? image.words("CMD") : spec.arguments());
        Container container = new Container(spec, address, network, enter(network, spec, hosts, command), hosts);
        containers.add(container);
        return container;
    }

    private ShellCommand enter(ShellCommand network, ContainerSpec spec, Path hosts, List<String> command)
            throws IOException {
        List<String> words = new ArrayList<>(List.of("nsenter", "--net", "--target", network.pid()));
        String script = Path.of("src/test/container/run.sh").toAbsolutePath().toString();
        String root = Files.createDirectories(directory.resolve("root")).toString();
        words.addAll(List.of("unshare", "--mount", "sh", script, root, spec.user(), image.argument("WORKDIR")));
        Stream<Mount> ofImage =
                Stream.of(Mount.readOnly(image.home(), "/opt/epona"), Mount.readOnly(hosts, "/etc/hosts"));
        Stream.concat(ofImage, spec.mounts().stream())
                .forEach(mount -> words.addAll(List.of(mount.kind(), mount.source(), mount.target())));
        words.add("--");
        Map<String, String> variables = image.environment();
        variables.putAll(spec.environment());
        variables.merge("EPONA_JAVA_OPTS", QUICK_START, (own, quick) -> own + " " + quick);
        variables.put("EPONA_CLI_JAVA_OPTS", QUICK_START);
        variables.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(command);
        return start(words.toArray(new String[0]));
    }

    /** Runs the image's health check. */
    boolean isHealthy(Container container) throws IOException, InterruptedException {
        return exec(container, image.words("HEALTHCHECK")).exitCode() == 0;
    }

    /** Starts a command with the network, environment and volumes of a container, but with a tmpfs of its own. */
    ShellCommand exec(Container container, List<String> command) throws IOException {
        return enter(container.network(), container.spec(), container.hosts(), command);
    }

    /** Starts a command in the hub, which sees only the files under {@code /client}. */
    ShellCommand client(Path files, String... command) throws IOException {
        List<Mount> mounts = List.of(Mount.writable(files, "/client"), Mount.tmpfs("exec", image.argument("WORKDIR")));
        ContainerSpec spec = new ContainerSpec("", "0:0", List.of(), List.of(), Map.of(), mounts);
        return enter(hub, spec, directory.resolve("hosts"), List.of(command));
    }

    /** Returns the body of an HTTP response, and its status as the last line; that is 000 after a timeout. */
    List<String> get(Container container, String port, String path, String timeoutS)
            throws IOException, InterruptedException {
        String url = "http://" + container.address() + ":" + port + path;
        String curl = "curl --silent --noproxy '*' --write-out '%{http_code}' --max-time \"$0\" \"$1\" || true";
        return ShellCommand.run(directory, "nsenter", "--net", "--target", hub.pid(), "sh", "-c", curl, timeoutS, url);
    }

    /** Makes a container's name resolve everywhere. */
    void publish(Container container) throws IOException {
        dns.put(container.spec().dnsName(), container.address());
        writeHosts();
    }

    /** Routes a stable address with a name of its own to a container, as a Kubernetes Service does. */
    void expose(Container container, String name, int host) throws IOException, InterruptedException {
        String address = "10.8.0." + host;
        shell(container.network(), "ip address add " + address + "/32 dev eth0; ip route replace 10.8.0.0/24 dev eth0");
        shell(hub, "ip route replace " + address + " via " + container.address());
        dns.put(name, address);
        writeHosts();
    }

    /** Sends SIGTERM, and removes the container with its name and address. Returns its exit code. */
    int remove(Container container) throws IOException, InterruptedException {
        int exitCode = container.process().terminate();
        containers.remove(container);
        dns.remove(container.spec().dnsName());
        writeHosts();
        String host = container.address().substring(container.address().lastIndexOf('.') + 1);
        shell(hub, "ip route flush via " + container.address() + "; ip link delete veth" + host);
        container.network().close();
        return exitCode;
    }

    /** In place, since a bind mount does not follow a rename. */
    private void writeHosts() throws IOException {
        Files.writeString(directory.resolve("hosts"), hosts("hub", "10.7.0.254"));
        for (Container container : containers) {
            Files.writeString(container.hosts(), hosts(container.spec().dnsName(), container.address()));
        }
    }

    private String hosts(String ownName, String ownAddress) {
        Map<String, String> names = new HashMap<>(dns);
        names.put(ownName, ownAddress);
        names.put("localhost", "127.0.0.1");
        return names.entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
                .collect(Collectors.joining());
    }

    void signal(Container container, String signal) throws IOException, InterruptedException {
        ShellCommand.run(
                directory,
                "sh",
                "-c",
                "kill -" + signal + " " + container.process().pid());
    }

    /** Also fails if a container exits meanwhile. */
    void await(Callable<Boolean> condition, String what) throws Exception {
        long startNs = System.nanoTime();
        while (!condition.call()) {
            boolean areRunning =
                    containers.stream().allMatch(each -> each.process().isAlive());
            assertTrue(areRunning && System.nanoTime() - startNs < LIMIT_NS, () -> "expected: " + what + logs());
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    String logs() {
        return containers.stream()
                .map(each -> "\n--- " + each.spec().dnsName() + " " + each.address() + "\n"
                        + String.join("\n", each.process().err()))
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        processes.forEach(ShellCommand::close);
    }
}
