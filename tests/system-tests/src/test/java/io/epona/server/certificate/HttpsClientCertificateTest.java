package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.server.cluster.InMemoryConsensus;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.ManagementHttpServer;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client certificates on the HTTP port. */
@Extended
class HttpsClientCertificateTest {
    @TempDir
    private static Path directory;

    private static TestCertificates certificates;
    private static SSLContext alice;

    private Path users;
    private ManagementHttpServer http;
    private EponaBroker broker;

    @BeforeAll
    static void createCertificates() throws Exception {
        certificates = new TestCertificates(directory);
        alice = presenting(certificates.alice);
    }

    /** A server's context presents its certificate as a client, too. */
    private static SSLContext presenting(Path certificate) throws Exception {
        return certificates.tls(certificate, ClientCertificates.OPTIONAL).context();
    }

    /** Opens the HTTP port, and returns the builder of its broker. */
    private BrokerBuilder open(String clientCertificates) throws Exception {
        users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "monitor");
        HttpBrokerFixture.addUser(users, "bob");
        ServerConfiguration configuration = ServerConfiguration.defaults()
                .override(ConfigKey.PORT, 0)
                .override(ConfigKey.MEMORY, true)
                .override(ConfigKey.USERS, users)
                .override(ConfigKey.TLS_CERTIFICATE, certificates.broker)
                .override(ConfigKey.TLS_TRUST, certificates.trust())
                .override(ConfigKey.HTTP_CLIENT_CERTIFICATES, clientCertificates);
        http = ManagementHttpServer.open(configuration, ConsoleRoutes.routes());
        return BrokerConfigurer.builder(configuration).vmName(http.vmName());
    }

    private void start(String clientCertificates) throws Exception {
        broker = open(clientCertificates).start();
        http.onStarted(broker);
    }

    @AfterEach
    void stop() {
        http.close();
        if (broker != null) {
            broker.close();
        }
    }

    /** Returns the whole response; {@code user} is null for no HTTP Basic credentials. */
    private String get(SSLContext client, String path, String user) throws IOException {
        byte[] credentials = (user + ":" + HttpBrokerFixture.PASSWORD).getBytes(StandardCharsets.UTF_8);
        String header = user == null
                ? ""
                : "Authorization: Basic " + Base64.getEncoder().encodeToString(credentials) + "\r\n";
        try (Socket socket = client.getSocketFactory()
                .createSocket("127.0.0.1", URI.create(http.url()).getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\n" + header + "\r\n").getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (response.isEmpty()) {
                throw new IOException("closed without a response");
            }
            return response;
        }
    }

    private int status(SSLContext client, String user) throws IOException {
        return Integer.parseInt(get(client, "/metrics", user).split(" ")[1]);
    }

    @Test
    void shouldAuthenticateTheUserThatACertificateNames() throws Exception {
        start("optional");

        assertEquals(200, status(alice, null));
        assertEquals(403, status(alice, "bob"), "a password takes precedence");
        assertEquals(401, status(certificates.trustingContext(), null), "no certificate, from the same address");
        assertEquals(200, status(certificates.trustingContext(), "alice"));
        String unknown = get(presenting(certificates.authority.issueToUser("carol", 2)), "/metrics", null);
        assertTrue(unknown.contains(" 401 ") && unknown.contains("certificate matches no user"), unknown);
        String connections = get(alice, "/api/connections", null);
        assertTrue(connections.contains("alice"), connections);
        assertFalse(connections.contains("epona-alias"), connections);
        assertTrue(get(alice, "/api/me", null).contains("\"user\":\"alice\""));
        assertTrue(get(alice, "/api/me", "bob").contains("\"user\":\"bob\""));
    }

    @Test
    void shouldApplyChangesOfTheUser() throws Exception {
        start("optional");
        assertEquals(200, status(alice, null));

        HttpBrokerFixture.addUser(users, "alice");
        broker.reload();
        assertEquals(403, status(alice, null));

        UsersFile.remove(users, "alice");
        broker.reload();
        assertEquals(401, status(alice, null));

        HttpBrokerFixture.addUser(users, "alice", "monitor");
        broker.reload();
        assertEquals(200, status(alice, null));
    }

    @Test
    void shouldAuthenticateOnAFollower(@TempDir Path data) throws Exception {
        InMemoryConsensus cluster = new InMemoryConsensus(new Random(0));
        try (BrokerNode node =
                BrokerNode.start(open("optional").dataDirectory(data), cluster.node(0), http::onStarted)) {
            http.onStarted(node);

            assertEquals(200, status(alice, null));
            assertEquals(403, status(alice, "bob"));
            assertEquals(401, status(certificates.trustingContext(), null));
        }
    }

    @Test
    void shouldRequireACertificateFromTheTrustedCa(@TempDir Path other) throws Exception {
        start("required");
        Path forged = LocalCertificateAuthority.in(other).issueToUser("alice", 2);

        assertEquals(200, status(alice, null));
        assertThrows(IOException.class, () -> status(certificates.trustingContext(), "alice"));
        assertThrows(IOException.class, () -> status(presenting(forged), null));
    }
}
