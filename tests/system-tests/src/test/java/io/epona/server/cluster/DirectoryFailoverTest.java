package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.EponaUri;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.directory.FakeDirectory;
import io.epona.system.proxy.DroppingBalancer;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Queue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directory users of a cluster. */
@Extended
class DirectoryFailoverTest {
    private static final long TIMEOUT_MS = 60_000;

    @Test
    void shouldLogInOnceWhileTheLeaderDelaysItsRejection(@TempDir Path files) throws Exception {
        FakeDirectory directory = new FakeDirectory();
        HostCertificates certificates = new HostCertificates(files);
        try (MonitoredNodes nodes = start(files, certificates, directory)) {
            nodes.elect(1);
            EponaUri.Host leader = EponaUri.parse(nodes.uri()).hosts().get(1);
            try (DroppingBalancer alias = new DroppingBalancer(leader.port(), 0)) {
                String uri = nodes.uri().replace("epona:", "epona+tls:") + "," + alias.address()
                        + "?authentication=ldap&connectTimeoutMs=1m&tlsTrust=" + certificates.trust();

                // The last rejection is so late that the client looks for another leader, and finds the alias.
                for (int count = 1; count <= 7; count++) {
                    EponaConnectionFactory factory = new EponaConnectionFactory(uri, "alice", "stale");
                    assertThrows(JMSSecurityException.class, factory::createConnection);
                    assertEquals(count, directory.lookupCount());
                }
            }
        }
    }

    private static MonitoredNodes start(Path files, HostCertificates certificates, FakeDirectory directory)
            throws Exception {
        return new MonitoredNodes(
                files,
                Files.createFile(files.resolve("users.txt")),
                builder -> builder.tls(HostCertificates.serverTls(certificates.localhost()))
                        .directoryLogins(directory.settings(Duration.ZERO)));
    }

    @Test
    void shouldCommitOnceWhenTheDirectoryReturnsAfterAFailover(@TempDir Path files) throws Exception {
        FakeDirectory directory = new FakeDirectory();
        directory.add("secret", "alice", "operators");
        HostCertificates certificates = new HostCertificates(files);
        try (MonitoredNodes nodes = start(files, certificates, directory);
                JMSContext context = new EponaConnectionFactory(nodes.uri().replace("epona:", "epona+tls:")
                                + "?authentication=ldap&connectTimeoutMs=60000&tlsTrust=" + certificates.trust())
                        .createContext("alice", "secret", JMSContext.SESSION_TRANSACTED)) {
            assertEquals(200, nodes.ask(2, "GET", "/metrics", "alice:secret").statusCode(), "on a follower");
            assertEquals(401, nodes.ask(2, "GET", "/metrics", "alice:wrong").statusCode());
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "before");
            context.commit();
            context.createProducer().send(orders, "during");

            directory.setDown(true);
            nodes.elect(1);
            CompletableFuture<Void> commit =
                    CompletableFuture.runAsync(context::commit, task -> new Thread(task).start());
            directory.awaitLookups(2);
            directory.setDown(false);
            commit.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

            context.createProducer().send(orders, "after");
            context.commit();
            JMSConsumer consumer = context.createConsumer(orders);
            for (String expected : new String[] {"before", "during", "after"}) {
                assertEquals(expected, consumer.receiveBody(String.class, TIMEOUT_MS));
            }
        }
    }
}
