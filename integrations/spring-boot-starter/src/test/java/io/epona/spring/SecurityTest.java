package io.epona.spring;

import static io.epona.spring.TestApplication.assertRoundTrip;
import static io.epona.spring.TestApplication.health;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

/** Against a broker that requires a password, and on its TLS port a client certificate too. */
@Full
class SecurityTest {
    private static final String[] LOGIN = {"epona.user=alice", "epona.password=s3cret"};

    @TempDir
    private static Path directory;

    private static Path store;
    private static EponaBroker broker;

    @BeforeAll
    static void startBroker() throws Exception {
        store = directory.resolve("store.p12");
        Path certificate = directory.resolve("certificate.pem");
        keytool("-genkeypair", "-keyalg", "EC", "-dname", "CN=alice", "-ext", "san=ip:127.0.0.1");
        keytool("-exportcert", "-rfc", "-file", certificate.toString());
        Path password = Files.writeString(directory.resolve("password"), "changeit\n");
        Path users = directory.resolve("users");
        UsersFile.add(
                users,
                new User("alice", ScramVerifier.of("s3cret".toCharArray(), ScramVerifier.MIN_ITERATIONS), Set.of()));
        ServerTls tls =
                new ServerTls(new TlsFiles(store, null, password, certificate), ServerTls.ClientCertificates.REQUIRED);
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .tls(tls, 0)
                .users(users)
                .start();
    }

    private static void keytool(String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Jdk.tool("keytool"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-keystore", store.toString(), "-storepass", "changeit"));
        CommandResult.run(new ProcessBuilder(command)).requireSuccess();
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    /**
     * A JVM's first handshake can exceed the default timeout on a busy machine, and the broker would count as
     * unreachable.
     */
    private static String tlsUrl() {
        return broker.tlsUri().orElseThrow() + "?connectTimeoutMs=" + TestApplication.TIMEOUT.toMillis();
    }

    private static TestApplication withBundle(String url) {
        return TestApplication.with(LOGIN)
                .and(
                        "epona.url=" + url,
                        "epona.ssl.bundle=broker",
                        "spring.ssl.bundle.jks.broker.keystore.location=" + store.toUri(),
                        "spring.ssl.bundle.jks.broker.keystore.password=changeit",
                        "spring.ssl.bundle.jks.broker.truststore.location=" + store.toUri(),
                        "spring.ssl.bundle.jks.broker.truststore.password=changeit");
    }

    @Test
    void shouldConnectWithTheBundleAndFollowItsReload() {
        try (var context =
                withBundle(tlsUrl()).and("spring.jms.cache.enabled=false").start()) {
            assertRoundTrip(context);
            assertEquals("UP", health(context, "status.code"));
            SSLContext before = context.getBean(EponaConnectionFactory.class).getSslContext();

            DefaultSslBundleRegistry bundles = context.getBean(DefaultSslBundleRegistry.class);
            bundles.updateBundle("broker", bundles.getBundle("broker"));

            assertNotSame(before, context.getBean(EponaConnectionFactory.class).getSslContext());
            assertRoundTrip(context);
        }
    }

    @Test
    void shouldFailStartupForAWrongPassword() {
        String report = TestApplication.with("epona.url=" + broker.uri(), "epona.user=alice", "epona.password=wr0ng")
                .and("spring.main.lazy-initialization=true")
                .failureReport();

        assertTrue(report.contains("EPONA-6001") && report.endsWith("Check epona.user and epona.password."), report);
        assertFalse(report.contains("wr0ng"), report);
    }

    @Test
    void shouldFailStartupWithoutCredentials() {
        String report = TestApplication.with("epona.url=" + broker.uri()).failureReport();

        assertTrue(report.contains("EPONA-6002") && report.endsWith("Check epona.user and epona.password."), report);
    }

    @Test
    void shouldFailStartupForAnUntrustedBroker() {
        String report = TestApplication.with(LOGIN).and("epona.url=" + tlsUrl()).failureReport();

        assertTrue(report.contains("EPONA-1016") && report.contains("epona.ssl.bundle"), report);
    }

    @Test
    void shouldRejectABundleForAPlainUrl() {
        String report = withBundle(broker.uri()).failureReport();

        assertTrue(report.contains("epona+tls://") && report.contains("remove epona.ssl.bundle"), report);
    }
}
