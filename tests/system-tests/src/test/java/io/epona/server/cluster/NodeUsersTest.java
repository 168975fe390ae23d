package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.scram.ScramVerifier;
import jakarta.jms.JMSSecurityRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which users can connect to a node that has long been a follower. */
class NodeUsersTest {
    private static final String PASSWORD = "secret";

    @TempDir
    private Path directory;

    private void add(String user) throws IOException {
        UsersFile.add(
                directory.resolve("users"),
                new User(user, ScramVerifier.of(PASSWORD.toCharArray(), ScramVerifier.MIN_ITERATIONS), Set.of()));
    }

    @Test
    void shouldApplyUserChangesMadeAsFollowerImmediatelyOnFailover() throws Exception {
        add("alice");
        InMemoryConsensus cluster = new InMemoryConsensus(new Random(1));
        CompletableFuture<EponaBroker> serving = new CompletableFuture<>();
        try (BrokerNode node = BrokerNode.start(
                EponaBroker.builder()
                        .dataDirectory(directory.resolve("data"))
                        .port(0)
                        .users(directory.resolve("users")),
                cluster.node(0),
                serving::complete)) {
            awaitFile(directory.resolve("data/journal"));
            UsersFile.remove(directory.resolve("users"), "alice");
            add("bob");
            cluster.elect(0);

            String uri = serving.get(60, TimeUnit.SECONDS).uri();
            new EponaConnectionFactory(uri).createContext("bob", PASSWORD).close();
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> new EponaConnectionFactory(uri).createContext("alice", PASSWORD));
            assertEquals(uri, node.serving().orElseThrow().uri());
        }
    }

    @Test
    void shouldKeepTheLastValidUsersThroughFailovers() throws Exception {
        add("alice");
        Path users = directory.resolve("users");
        InMemoryConsensus cluster = new InMemoryConsensus(new Random(1));
        try (InMemoryNodes nodes = new InMemoryNodes(directory, cluster, builder -> builder.users(users))) {
            nodes.elect(0);
            awaitFile(nodes.journal(1));
            awaitFile(nodes.journal(2));
            add("bob");
            for (int node : List.of(0, 1, 2)) {
                InMemoryNodes.await(() -> nodes.node(node).users().orElseThrow().user("bob") != null, "bob is known");
            }
            Files.writeString(users, "half a\n");

            for (int node : List.of(1, 0)) {
                nodes.elect(node);
                new EponaConnectionFactory(nodes.uri())
                        .createContext("bob", PASSWORD)
                        .close();
            }
        }
    }

    @Test
    void shouldHaveFailedOnReturnIfItsUsersAreInvalid() throws Exception {
        Path users = Files.writeString(directory.resolve("users"), "half a\n");

        try (BrokerNode node = BrokerNode.start(
                EponaBroker.builder()
                        .dataDirectory(directory.resolve("data"))
                        .port(0)
                        .users(users),
                new InMemoryConsensus(new Random(1)).node(0),
                _ -> {})) {
            assertTrue(node.failure().orElseThrow().getMessage().contains("file=" + users + " line=1"));
        }
    }

    /** The node creates its journal after it has read its users. */
    private static void awaitFile(Path file) {
        long startNs = System.nanoTime();
        while (!Files.exists(file)) {
            assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(60), () -> "missing: " + file);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
