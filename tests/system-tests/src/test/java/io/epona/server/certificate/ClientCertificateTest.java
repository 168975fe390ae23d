package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates of clients, alone and as users. */
@Extended
class ClientCertificateTest {
    private static final String PASSWORD = "correct horse";

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static Path users;

    @BeforeAll
    static void makeCertificatesAndUsers() throws Exception {
        certificates = new TestCertificates(directory);
        users = directory.resolve("users.txt");
        ScramVerifier verifier = ScramVerifier.of(PASSWORD.toCharArray(), ScramVerifier.MIN_ITERATIONS);
        UsersFile.add(users, new User("alice", verifier, Set.of(User.ADMIN)));
        UsersFile.add(users, new User("bob", verifier, Set.of()));
    }

    private static String trusting(EponaBroker broker) {
        return broker.uri() + "?tlsTrust=" + certificates.trust();
    }

    private static String showing(Path certificate, EponaBroker broker) {
        return trusting(broker) + "&tlsCertificate=" + certificate;
    }

    private static void use(JMSContext context) {
        try (context) {
            context.createProducer().send(context.createQueue("q"), "text");
        }
    }

    private static String refusal(String code, String uri) {
        JMSRuntimeException e =
                assertThrows(JMSRuntimeException.class, () -> use(new EponaConnectionFactory(uri).createContext()));
        assertEquals(code, e.getErrorCode(), e::getMessage);
        return e.getMessage();
    }

    @Test
    void shouldEnforceARequiredClientCertificate() throws Exception {
        try (EponaBroker broker =
                certificates.builder(ClientCertificates.REQUIRED).start()) {
            use(new EponaConnectionFactory(showing(certificates.alice, broker)).createContext());

            String text = refusal("EPONA-1016", trusting(broker));
            assertTrue(text.contains("rejected the certificate, or requires one"), text);
        }
    }

    @Test
    void shouldRejectAReturningClientOnceEitherSideHasWithdrawnItsTrust(@TempDir Path own) throws Exception {
        Path ofBroker = Files.copy(certificates.trust(), own.resolve("broker.pem"));
        Path ofClient = Files.copy(certificates.trust(), own.resolve("client.pem"));
        ServerTls tls =
                new ServerTls(new TlsFiles(certificates.broker, null, null, ofBroker), ClientCertificates.REQUIRED);
        try (EponaBroker broker = withUsers().tls(tls).start()) {
            String uri = broker.uri() + "?tlsTrust=" + ofClient + "&tlsCertificate=" + certificates.alice;
            for (Path trust : List.of(ofClient, ofBroker)) {
                use(new EponaConnectionFactory(uri).createContext());
                use(new EponaConnectionFactory(uri).createContext());

                Files.copy(LoopbackTls.trust(), trust, StandardCopyOption.REPLACE_EXISTING);
                refusal("EPONA-1016", uri);
                Files.copy(certificates.trust(), trust, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @Test
    void shouldRejectACertificateFromAnotherCa() throws Exception {
        TestCertificates strange = new TestCertificates(directory.resolve("other"));
        try (EponaBroker broker =
                certificates.builder(ClientCertificates.REQUIRED).start()) {
            refusal("EPONA-1016", showing(strange.alice, broker));
        }
    }

    private static BrokerBuilder withUsers() {
        return certificates.builder(ClientCertificates.OPTIONAL).users(users);
    }

    @Test
    void shouldNameTheSenderByTheCertificate() throws Exception {
        try (EponaBroker broker = withUsers().verifySender(true).start();
                JMSContext context = new EponaConnectionFactory(showing(certificates.alice, broker)).createContext()) {
            context.createProducer().send(context.createQueue("q"), "text");

            assertEquals(
                    "alice",
                    context.createConsumer(context.createQueue("q"))
                            .receive(10_000)
                            .getStringProperty("JMSXUserID"));
        }
    }

    @Test
    void shouldIdentifyTheUserByTheCertificate() throws Exception {
        try (EponaBroker broker = withUsers().start()) {
            String uri = showing(certificates.alice, broker);
            use(new EponaConnectionFactory(uri).createContext());
            try (EponaAdmin admin = EponaAdmin.connect(uri, null, null)) {
                admin.createQueue("by-alice");
            }
        }
    }

    @Test
    void shouldUseThePasswordIdentityWhenOneIsGiven() throws Exception {
        try (EponaBroker broker = withUsers().start()) {
            use(new EponaConnectionFactory(trusting(broker)).createContext("bob", PASSWORD));
            String uri = showing(certificates.alice, broker);
            JMSException e = assertThrows(JMSException.class, () -> {
                try (EponaAdmin admin = EponaAdmin.connect(uri, "bob", PASSWORD)) {
                    admin.createQueue("by-bob");
                }
            });
            assertEquals("EPONA-6003", e.getErrorCode());
        }
    }

    @Test
    void shouldRejectAnUnknownUser() throws Exception {
        Path mallory = certificates.authority.issueToUser("mallory", 2);
        try (EponaBroker broker = withUsers().start()) {
            String text = refusal("EPONA-6001", showing(mallory, broker));
            assertTrue(text.contains("CN=mallory"), text);
            refusal("EPONA-6002", trusting(broker));
        }
    }

    @Test
    void shouldFindTheUserAmongTheAlternativeNames() throws Exception {
        Path robert =
                certificates.authority.issue("robert", "CN=Robert, O=Acme", 2, "-ext", "san=email:r@x.example,dns:bob");
        try (EponaBroker broker = withUsers().start()) {
            use(new EponaConnectionFactory(showing(robert, broker)).createContext());
        }
    }
}
