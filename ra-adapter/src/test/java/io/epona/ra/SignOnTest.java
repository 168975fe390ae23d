package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.scram.ScramVerifier;
import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.SecurityException;
import jakarta.resource.spi.security.PasswordCredential;
import java.nio.file.Path;
import java.util.Set;
import javax.security.auth.Subject;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sign-on with credentials from the adapter's configuration, the container, or the application. */
class SignOnTest {
    @TempDir
    Path directory;

    private EponaBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        Path users = directory.resolve("users.txt");
        for (String name : new String[] {"alice", "bob"}) {
            ScramVerifier verifier = ScramVerifier.of((name + "'s").toCharArray(), ScramVerifier.MIN_ITERATIONS);
            UsersFile.add(users, new User(name, verifier, Set.of()));
        }
        broker = EponaBroker.builder().inMemory().port(0).users(users).start();
        server = FakeApplicationServer.start(broker.uri());
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
    }

    @Test
    void shouldSignOnWithTheAdaptersCredentials() throws Exception {
        server.adapter().setUserName("alice");
        server.adapter().setPassword("alice's");

        try (Connection connection = server.pool().createConnection();
                Session session = connection.createSession()) {
            session.createProducer(session.createQueue("q")).send(session.createMessage());
        }
    }

    @Test
    void shouldSignOnWithTheApplicationsCredentials() throws Exception {
        ServerConnectionFactory factory = server.pool();

        factory.createConnection("alice", "alice's").close();
        factory.createConnection("bob", "bob's").close();

        assertThrows(JMSSecurityException.class, () -> factory.createConnection("bob", "alice's"));
        assertDoesNotThrow(() -> factory.createConnection("bob", "bob's").close());
    }

    @Test
    void shouldSignOnWithTheContainersCredentials() throws Exception {
        EponaManagedConnectionFactory factory = server.newFactory();

        ManagedConnection connection = factory.createManagedConnection(subject("bob", "bob's"), null);

        assertEquals("bob", connection.getMetaData().getUserName());
        connection.destroy();
        assertThrows(
                SecurityException.class, () -> factory.createManagedConnection(subject("bob", "wrong"), SignOn.NONE));
    }

    @Test
    void shouldRepeatARejectionWithoutAskingTheBroker() throws Exception {
        ServerConnectionFactory factory = server.pool();
        assertThrows(JMSSecurityException.class, () -> factory.createConnection("bob", "stale"));

        String repeated = assertThrows(JMSSecurityException.class, () -> factory.createConnection("bob", "stale"))
                .getMessage();

        assertTrue(repeated.contains("not tried again"), repeated);
    }

    @Test
    void shouldRecoverWithAnyCredentialsIfTheBrokerHasNoUsers() throws Exception {
        try (EponaBroker open = EponaBroker.builder().inMemory().port(0).start()) {
            EponaManagedConnectionFactory factory = server.newFactory();
            factory.setUrl(open.uri());

            for (int pass = 0; pass < 2; pass++) {
                ManagedConnection connection = factory.createManagedConnection(subject("any", "any"), null);
                assertEquals(0, connection.getXAResource().recover(XAResource.TMSTARTRSCAN).length);
                connection.destroy();
            }
        }
    }

    private static Subject subject(String user, String password) {
        PasswordCredential credential = new PasswordCredential(user, password.toCharArray());
        return new Subject(false, Set.of(), Set.of(), Set.of(credential));
    }
}
