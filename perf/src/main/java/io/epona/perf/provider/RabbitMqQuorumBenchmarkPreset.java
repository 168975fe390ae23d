package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * RabbitMQ with quorum queues, started from an installed {@code rabbitmq-server}. The nodes have their own Erlang port
 * mapper, cookie and configuration, so they do not touch a RabbitMQ that already runs on this machine.
 *
 * @param nodes 1 or 3
 * @param program the {@code rabbitmq-server} to start, or null to search for one
 */
record RabbitMqQuorumBenchmarkPreset(int nodes, Path program) implements ProviderPreset {
    private static final String CLIENT_VERSION = "5.38.0";
    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "rabbitmq-client-" + CLIENT_VERSION,
            List.of("com.rabbitmq:amqp-client:" + CLIENT_VERSION, "org.slf4j:slf4j-nop:1.7.36"));
    /** For every Erlang VM, including the short-lived ones that a node starts. */
    private static final String ERLANG_FLAGS = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"
            // A node opens a socket for syslog even if it does not log there.
            + " -syslog protocol {rfc3164,udp,[{ip,{127,0,0,1}}]}";

    @Override
    public String name() {
        return nodes > 1 ? "rabbitmq-cluster" : "rabbitmq-quorum";
    }

    @Override
    public String description() {
        return "RabbitMQ as installed" + (nodes > 1 ? ", " + nodes + " nodes" : "")
                + ": quorum queues, publisher confirms, an acknowledgement per message";
    }

    @Override
    public String durability() {
        return nodes > 1 ? "fsync on 2 of 3 nodes" : "fsync";
    }

    @Override
    public ProviderPreset withRabbitMq(Path other) {
        return new RabbitMqQuorumBenchmarkPreset(nodes, other);
    }

    /** The client ports, then those for Erlang distribution, then that of the port mapper. */
    @Override
    public int portCount() {
        return 2 * nodes + 1;
    }

    @Override
    public String url(int port) {
        return "rabbitmq://" + BrokerLaunchSpec.addresses(nodes, port, 1);
    }

    @Override
    public boolean isJms() {
        return false;
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.ofDriver(jars(), "io.epona.perf.driver.rabbitmq.RabbitMqBenchmarkDriver", url);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        RabbitMqInstallation installed = RabbitMqInstallation.find(program);
        Path cookie = Files.createFile(
                directory.resolve(".erlang.cookie"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(cookie, UUID.randomUUID().toString());
        Files.writeString(directory.resolve("enabled_plugins"), "[].\n");
        List<String> environment = List.of(
                "env",
                "-i",
                "PATH=" + installed.searchPath(),
                "HOME=" + directory,
                "LANG=C.UTF-8",
                "ERL_AFLAGS=" + ERLANG_FLAGS,
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + (port + 2 * nodes),
                "ERL_CRASH_DUMP_SECONDS=0");
        List<List<String>> commands = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            List<String> command = new ArrayList<>(environment);
            command.addAll(configureNode(directory, node, port));
            command.addAll(List.of(installed.server().toString(), "-noinput"));
            commands.add(BrokerLaunchSpec.endingWithStandardInput(command));
        }
        List<String> portMapper = new ArrayList<>(environment);
        portMapper.add("epmd");
        return new BrokerLaunchSpec(
                commands.getFirst(),
                Map.of("version", installed.version(), "x-queue-type", "quorum"),
                commands.subList(1, nodes),
                "",
                List.of(BrokerLaunchSpec.endingWithStandardInput(portMapper)));
    }

    /** Writes a node's configuration file, and returns its environment variables. */
    private List<String> configureNode(Path directory, int node, int port) throws IOException {
        Path home = Files.createDirectory(directory.resolve("node" + node));
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("listeners.tcp.1", "127.0.0.1:" + (port + node));
        settings.put("log.console.level", "warning");
        if (nodes > 1) {
            settings.put("cluster_formation.peer_discovery_backend", "classic_config");
            for (int each = 0; each < nodes; each++) {
                settings.put("cluster_formation.classic_config.nodes." + (each + 1), nodeName(each));
            }
        }
        BrokerLaunchSpec.writeSettings(home.resolve("rabbitmq.conf"), settings);
        return List.of(
                "RABBITMQ_NODENAME=" + nodeName(node),
                "RABBITMQ_DIST_PORT=" + (port + nodes + node),
                "RABBITMQ_CONFIG_FILE=" + home.resolve("rabbitmq.conf"),
                "RABBITMQ_CONFIG_FILES=" + home.resolve("conf.d"),
                "RABBITMQ_ADVANCED_CONFIG_FILE=" + home.resolve("advanced.config"),
                "RABBITMQ_CONF_ENV_FILE=" + home.resolve("rabbitmq-env.conf"),
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + directory.resolve("enabled_plugins"),
                "RABBITMQ_MNESIA_BASE=" + home.resolve("data"),
                "RABBITMQ_LOG_BASE=" + home,
                "RABBITMQ_LOGS=-",
                // The script then becomes the Erlang VM, so the process that is measured and stopped is the broker.
                "RABBITMQ_ALLOW_INPUT=true");
    }

    private static String nodeName(int node) {
        return "perf" + node + "@localhost";
    }
}
