package io.epona.server.setup;

import io.epona.server.certificate.LocalCertificateAuthority;
import java.io.File;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The addresses and directories of a new broker or cluster.
 *
 * @param nodes one for a single broker
 * @param extraHosts further names by which clients reach the nodes
 * @param isOnAllAddresses whether the nodes and their consoles listen on all addresses, whatever their names
 */
record SetupPlan(List<Node> nodes, List<String> extraHosts, boolean isOnAllAddresses) {
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<Integer> CLUSTER_SIZES = Set.of(3, 5, 7);
    private static final int MEMBER_PORT_OFFSET = 3;
    /** The distance between the ports of nodes that share a machine. */
    private static final int PORT_STEP = 10;

    private static final int LAST_PORT = 65_535;
    /** A DNS name, an IPv4 address or an IPv6 address, without a port. */
    private static final Pattern HOST = Pattern.compile("(?=.*[A-Za-z])\\p{Alnum}([\\p{Alnum}.-]{0,251}\\p{Alnum})?"
            + "|[1-9]\\d{0,2}(\\.\\d{1,3}){3}"
            + "|(\\p{XDigit}{0,4}:){2,7}\\p{XDigit}{1,4}");

    /** @param port the client port, from which the other ports follow */
    record Node(int number, String host, int port) {
        int httpPort() {
            return port + 1;
        }

        int memberPort() {
            return port + MEMBER_PORT_OFFSET;
        }

        boolean isLoopback() {
            return isLoopbackHost(host);
        }

        /** The loopback address of the console. */
        String httpHost() {
            return isLoopback() ? host : LOOPBACK;
        }

        String consoleUrl() {
            return "https://" + address(httpHost(), httpPort());
        }
    }

    /**
     * @param nodes empty for a single broker; otherwise the number of nodes on this machine, or the host of each node
     * @throws IllegalArgumentException if no working set-up has these values
     */
    static SetupPlan of(List<String> nodes, List<String> extraHosts, int port) {
        List<String> hosts = nodes.isEmpty() ? List.of(LOOPBACK) : clusterHosts(nodes);
        hosts.forEach(SetupPlan::checkHost);
        extraHosts.forEach(SetupPlan::checkHost);
        List<Node> planned = new ArrayList<>();
        for (String host : hosts) {
            // Nodes on one machine need different ports even at different addresses: the port names the shared memory.
            List<String> earlier = hosts.subList(0, planned.size());
            int earlierOnHost = isLoopbackHost(host) ? earlier.size() : Collections.frequency(earlier, host);
            int offset = earlierOnHost * PORT_STEP;
            if (port < 1 || port > LAST_PORT - PORT_STEP - offset) {
                throw new IllegalArgumentException("port is out of range, or too few ports follow it: port=" + port);
            }
            planned.add(new Node(planned.size(), host, port + offset));
        }
        if (planned.stream().map(Node::isLoopback).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "other machines cannot reach a node at a loopback address: nodes=" + String.join(",", nodes));
        }
        return new SetupPlan(planned, extraHosts, false);
    }

    private static List<String> clusterHosts(List<String> nodes) {
        List<String> hosts = nodes.size() == 1 && nodes.getFirst().matches("\\d")
                ? Collections.nCopies(Integer.parseInt(nodes.getFirst()), LOOPBACK)
                : nodes;
        if (!CLUSTER_SIZES.contains(hosts.size())) {
            throw new IllegalArgumentException("a cluster has 3, 5 or 7 nodes: nodes=" + String.join(",", nodes));
        }
        return hosts;
    }

    /** Decides by the text alone, since the machines of a new cluster may not have their names yet. */
    private static boolean isLoopbackHost(String host) {
        return host.matches("(?i)localhost|127\\.[\\d.]+|::1");
    }

    private static void checkHost(String host) {
        if (!HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("expected the name or address of a host, without a port: host=" + host);
        }
    }

    SetupPlan onAllAddresses() {
        return new SetupPlan(nodes, extraHosts, true);
    }

    boolean isCluster() {
        return nodes.size() > 1;
    }

    boolean isOnOneMachine() {
        return nodes.getFirst().isLoopback();
    }

    Path directoryOf(Node node, Path root) {
        return isCluster() ? root.resolve("node-" + node.number()) : root;
    }

    String listenAddress(Node node) {
        return node.isLoopback() && extraHosts.isEmpty() && !isOnAllAddresses ? node.host() : ALL_ADDRESSES;
    }

    String httpListenAddress(Node node) {
        return isOnAllAddresses ? ALL_ADDRESSES : node.httpHost();
    }

    Set<String> certificateNames(Node node) {
        Set<String> names = new LinkedHashSet<>(List.of(clientHost(node), node.host()));
        names.addAll(extraHosts);
        names.addAll(LocalCertificateAuthority.LOOPBACK_NAMES);
        return names;
    }

    /** The value of {@code cluster.members}. */
    String members() {
        return nodes.stream()
                .map(node -> address(node.host(), node.memberPort()))
                .collect(Collectors.joining(","));
    }

    /** The connection URI for a client that has the CA's certificate in this file. */
    String uri(Path authority) {
        String path = authority.toString().replace(File.separatorChar, '/');
        String trust = URLEncoder.encode(path, StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("+", "%20");
        return nodes.stream()
                .map(node -> address(clientHost(node), node.port()))
                .collect(Collectors.joining(",", "epona+tls://", "?tlsTrust=" + trust));
    }

    private String clientHost(Node node) {
        return node.isLoopback() && !extraHosts.isEmpty() ? extraHosts.getFirst() : node.host();
    }

    private static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
