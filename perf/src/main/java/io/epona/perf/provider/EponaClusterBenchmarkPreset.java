package io.epona.perf.provider;

import java.io.IOException;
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

    private final EponaBenchmarkPreset single;

    /** @param single has the settings of each node */
    EponaClusterBenchmarkPreset(EponaBenchmarkPreset single) {
        this.single = single;
    }

    @Override
    public ProviderPreset with(Map<String, String> settings) {
        return new EponaClusterBenchmarkPreset(single.with(settings));
    }

    @Override
    public ProviderPreset withCheckout(Path checkout) throws ProviderException {
        return new EponaClusterBenchmarkPreset(single.withCheckout(checkout));
    }

    @Override
    public String durability() {
        return single.level().equals("memory") ? single.durability() : "fsync on 2 of 3 nodes";
    }

    @Override
    public String name() {
        return "epona-cluster";
    }

    @Override
    public String description() {
        return single.build() + " as a cluster of " + NODES + " nodes on this machine";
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
    public String xaFactoryClass() {
        return single.xaFactoryClass();
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        List<List<String>> commands = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            List<String> command = single.command(FLAGS, directory.resolve("node" + node), port + node);
            command.addAll(List.of(
                    "--cluster-node", Integer.toString(node), "--cluster-members", hosts(port + NODES, MEMBER_PORTS)));
            commands.add(command);
        }
        return new BrokerLaunchSpec(commands.get(0), single.settings(), commands.subList(1, NODES), "");
    }
}
