package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Nodes of the Debian package, each on a machine of its own that has the runbooks' {@code $url} and {@code $node}. */
final class PackagedCluster implements AutoCloseable, TestExecutionExceptionHandler {
    static final String DATA = "/var/lib/epona/epona-data";
    static final String HTTP = "curl --fail --silent --max-time 10 http://127.0.0.1:7668";

    private static final String SETTINGS = """
            host=0.0.0.0
            anonymous=true
            journal.segmentLength=1MB
            destinations.orders.retentionMs=1d
            cluster.logLength=64MB
            cluster.heartbeatTimeoutMs=3s
            """;

    private final DebianMachine template;
    private final List<DebianMachine> machines = new ArrayList<>();
    /** The machines of the members, by node number. */
    private final List<DebianMachine> nodes = new ArrayList<>();

    private final List<String> addresses = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();

    /** @param template is off, and has the package, a disabled service and no data */
    PackagedCluster(DebianMachine template) {
        this.template = template;
    }

    /** Boots a machine at a new address for a node, which is new or replaces another. Its settings lack the members. */
    void prepare(int node) throws IOException, InterruptedException {
        String address = "10.7.0." + (machines.size() + 1);
        DebianMachine machine = template.copy(address);
        machines.add(machine);
        machine.run("sudo systemctl enable epona");
        machine.set("node", node);
        machine.run("echo '" + SETTINGS + "cluster.node=" + node + "' | sudo tee -a /etc/epona/epona.properties");
        if (node == nodes.size()) {
            nodes.add(machine);
            addresses.add(address);
        } else {
            nodes.set(node, machine);
            addresses.set(node, address);
        }
        setVariables();
    }

    /** Forgets all but the first nodes. */
    void keep(int count) {
        nodes.subList(count, nodes.size()).clear();
        addresses.subList(count, addresses.size()).clear();
        setVariables();
    }

    private void setVariables() {
        for (DebianMachine machine : nodes) {
            machine.set("url", "epona://" + String.join(",", addresses) + "?connectTimeoutMs=60000");
            machine.set(
                    "members", addresses.stream().map(each -> each + ":7670").collect(Collectors.joining(",")));
        }
    }

    DebianMachine node(int number) {
        return nodes.get(number);
    }

    List<DebianMachine> nodes() {
        return List.copyOf(nodes);
    }

    /** Runs a script on all nodes at once. */
    void runOnAll(String script) throws IOException, InterruptedException {
        List<ShellCommand> commands = new ArrayList<>();
        for (DebianMachine node : nodes) {
            commands.add(node.start(script));
        }
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).finish(commands.get(i), script);
        }
    }

    /** Waits until every node finds all members healthy. */
    void awaitHealthy() throws IOException, InterruptedException {
        for (DebianMachine node : nodes) {
            node.await(HTTP + "/health/member && " + HTTP + "/api/cluster | grep '\"healthy\":" + nodes.size() + "'");
        }
    }

    /** Sends one more order. */
    void send() throws IOException, InterruptedException {
        String body = "order " + sent.size();
        node(0).run("echo " + body + " | epona send queue://orders --url \"$url\"");
        sent.add(body);
    }

    /** Consumes the queue, which must have exactly the orders since the last call, followed by these messages. */
    void assertHasOrdersAnd(String... others) throws IOException, InterruptedException {
        sent.addAll(List.of(others));
        send();
        assertEquals(sent, node(0).run("epona receive queue://orders --url \"$url\" --count " + sent.size()));
        sent.clear();
    }

    /** Adds the logs of all nodes, since the cause of a failure is often not on the machine that ran the command. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        for (int node = 0; node < nodes.size(); node++) {
            String log = node(node).log();
            failure.addSuppressed(new AssertionError("log of node " + node + ":" + log));
        }
        throw failure;
    }

    @Override
    public void close() {
        machines.forEach(DebianMachine::close);
    }
}
