package io.epona.server.cluster;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.harness.Ports;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.ManagementHttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Three nodes of a {@link InMemoryConsensus}, each with its HTTP port. Node 0 leads at first. For one thread. */
public final class MonitoredNodes implements AutoCloseable {
    private static final int SEGMENT_LENGTH = 1 << 20;

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(0));
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<BrokerNode> nodes = new ArrayList<>();
    private final List<ManagementHttpServer> httpPorts = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    /** @param users the users file, null for none */
    public MonitoredNodes(Path directory, Path users) throws Exception {
        this(directory, users, UnaryOperator.identity());
    }

    MonitoredNodes(Path directory, Path users, UnaryOperator<BrokerBuilder> more) throws Exception {
        for (int node = 0; node < InMemoryNodes.COUNT; node++) {
            ServerConfiguration configuration = ServerConfiguration.defaults()
                    .override(ConfigKey.PORT, 0)
                    .override(ConfigKey.SEGMENT_LENGTH, SEGMENT_LENGTH)
                    .override(ConfigKey.DATA, directory.resolve("node" + node));
            if (users != null) {
                configuration.override(ConfigKey.USERS, users);
            }
            ManagementHttpServer http = ManagementHttpServer.open(configuration, ConsoleRoutes.routes());
            httpPorts.add(http);
            ports.add(Ports.next());
            BrokerBuilder builder = BrokerConfigurer.builder(configuration)
                    .port(ports.get(node))
                    .vmName(http.vmName());
            nodes.add(BrokerNode.start(more.apply(builder), cluster.node(node), http::onStarted));
            http.onStarted(nodes.get(node));
        }
        elect(0);
    }

    InMemoryConsensus cluster() {
        return cluster;
    }

    /** Elects a node and waits until it is the only ready one. */
    public void elect(int leader) {
        cluster.elect(leader);
        awaitLeader(leader);
    }

    void awaitLeader(int leader) {
        for (int node = 0; node < InMemoryNodes.COUNT; node++) {
            int asked = node;
            InMemoryNodes.await(
                    () -> (get(asked, "/health/ready").statusCode() == 200) == (asked == leader),
                    "only the leader is ready: leader=" + leader);
        }
    }

    /** Stops a node; its HTTP port stays open. */
    public void stop(int node) {
        nodes.get(node).close();
    }

    /** Stops the leader with its HTTP port, which leaves the cluster without one. */
    public void kill(int leader) {
        httpPorts.get(leader).close();
        stop(leader);
        cluster.elect(InMemoryConsensus.NOBODY);
    }

    /** Elects a node, without asking the others, whose ports may be closed. */
    public void electAmongSurvivors(int leader) {
        cluster.elect(leader);
    }

    /** The URI at which clients find the current leader. */
    String uri() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "epona://", ""));
    }

    String uri(int node) {
        return "epona://127.0.0.1:" + ports.get(node);
    }

    /** The URL of a node's console. */
    public String url(int node) {
        return httpPorts.get(node).url();
    }

    public HttpResponse<String> get(int node, String path) {
        return ask(node, "GET", path, null);
    }

    /** @param user null for none; with {@link HttpBrokerFixture#PASSWORD} unless it is {@code name:password} */
    public HttpResponse<String> ask(int node, String method, String path, String user) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(url(node)).resolve(path))
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.noBody());
        if (user != null) {
            String credentials = user.contains(":") ? user : user + ":" + HttpBrokerFixture.PASSWORD;
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
        }
        try {
            return client.send(request.build(), BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("request failed: node=" + node + " path=" + path, e);
        }
    }

    @Override
    public void close() {
        httpPorts.forEach(ManagementHttpServer::close);
        nodes.forEach(BrokerNode::close);
    }
}
