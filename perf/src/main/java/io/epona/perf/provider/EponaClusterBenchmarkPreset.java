package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A three-node Epona cluster on this machine. */
final class EponaClusterBenchmarkPreset implements ProviderPreset {
    private static final int NODES = 3;
    /** Consecutive ports that each node uses for cluster traffic. */
    private static final int MEMBER_PORTS = 5;

    /** JVM flags that the launcher passes to a cluster node, because Aeron uses JDK internals. */
    private static final List<String> FLAGS = List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED");

    private static final String SETUP = "setup";
    private static final long INIT_LIMIT_MS = 120_000;

    private final EponaBenchmarkPreset single;
    private final boolean isSecured;

    /**
     * @param single has the settings of each node
     * @param isSecured whether it has the certificates and users of {@code epona init}
     */
    EponaClusterBenchmarkPreset(EponaBenchmarkPreset single, boolean isSecured) {
        this.isSecured = isSecured;
        this.single = single;
    }

    @Override
    public ProviderPreset with(Map<String, String> settings) {
        return new EponaClusterBenchmarkPreset(single.with(settings), isSecured);
    }

    @Override
    public ProviderPreset withCheckout(Path checkout) throws ProviderException {
        return new EponaClusterBenchmarkPreset(single.withCheckout(checkout), isSecured);
    }

    @Override
    public String durability() {
        return single.level().equals("memory") ? single.durability() : "fsync on 2 of 3 nodes";
    }

    @Override
    public String name() {
        return isSecured ? "epona-cluster-tls" : "epona-cluster";
    }

    @Override
    public String description() {
        return single.build() + " as a cluster of " + NODES + " nodes on this machine"
                + (isSecured ? ", with TLS and a login" : "");
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return single.jars();
    }

    @Override
    public int portCount() {
        return NODES + NODES * MEMBER_PORTS;
    }

    @Override
    public String url(int port) {
        return "epona://" + hosts(port, 1);
    }

    /** One address per node, with ports {@code distance} apart. */
    private static String hosts(int port, int distance) {
        return BrokerLaunchSpec.addresses(NODES, port, distance);
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return single.factory(url);
    }

    @Override
    public ConnectionFactorySpec factory(Path directory, int port) throws ProviderException, IOException {
        if (!isSecured) {
            return factory(url(port));
        }
        Path setup = directory.resolve(SETUP);
        String trust =
                URLEncoder.encode(setup.resolve("certificates/authority.pem").toString(), StandardCharsets.UTF_8);
        ConnectionFactorySpec plain =
                factory("epona+tls://" + hosts(port, 1) + "?tlsTrust=" + trust.replace("+", "%20"));
        String password = Files.readString(setup.resolve("admin.password")).strip();
        return new ConnectionFactorySpec(
                plain.jars(), plain.className(), plain.url(), Map.of("userName", "admin", "password", password), null);
    }

    @Override
    public String xaFactoryClass() {
        return single.xaFactoryClass();
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        EponaBenchmarkPreset configured = isSecured ? single.with(secure(directory)) : single;
        List<List<String>> commands = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            List<String> command = configured.command(FLAGS, directory.resolve("node" + node), port + node);
            command.addAll(List.of(
                    "--cluster-node", Integer.toString(node), "--cluster-members", hosts(port + NODES, MEMBER_PORTS)));
            commands.add(command);
        }
        return new BrokerLaunchSpec(commands.getFirst(), single.settings(), commands.subList(1, NODES), "");
    }

    /** Runs {@code epona init}, and returns the settings that use its files. All nodes have the same address. */
    private Map<String, String> secure(Path directory) throws ProviderException, IOException {
        Path setup = directory.resolve(SETUP).toAbsolutePath();
        Path log = directory.resolve("init.log");
        List<String> command = BrokerLaunchSpec.java(List.of(), jars());
        command.addAll(List.of("io.epona.server.cli.EponaCli", "init", setup.toString(), "--nodes=" + NODES));
        try (ChildProcess init =
                ChildProcess.start(ChildProcess.withoutEponaVariables(new ProcessBuilder(command)), log)) {
            if (init.awaitExit(INIT_LIMIT_MS).orElse(-1) != 0) {
                throw new ProviderException("epona init failed: output=" + Files.readString(log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProviderException("interrupted during epona init", e);
        }
        Path node = setup.resolve("node-0");
        return Map.of(
                "tls.certificate", node.resolve("certificates/broker.pem").toString(),
                "cluster.tls.certificate",
                        node.resolve("certificates/broker.pem").toString(),
                "cluster.tls.trust", node.resolve("certificates/authority.pem").toString(),
                "users", node.resolve("users.txt").toString(),
                "rights", node.resolve("rights.txt").toString());
    }
}
