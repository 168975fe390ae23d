package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException.Reason;
import io.epona.broker.RecordingGatewayProvider.Recorded;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.User;
import io.epona.broker.users.UserDirectory;
import io.epona.broker.users.Users;
import io.epona.harness.Ports;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.transport.GatewayClient;
import io.epona.protocol.transport.Transports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How a broker starts and stops its gateways. The class path has a {@link RecordingGatewayProvider}, and none for
 * STOMP.
 */
class BrokerGatewaysTest {
    private static final User ALICE =
            new User("alice", ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS), Set.of());

    private static BrokerBuilder builder() {
        return EponaBroker.builder().inMemory().port(0);
    }

    @Test
    void shouldStartNoGatewayByDefault() throws Exception {
        try (EponaBroker broker = builder().start()) {
            assertEquals(List.of(0, 0), List.of(broker.amqpPort(), broker.stompPort()));
        }
    }

    @Test
    void shouldListenOnTheBrokersHostWithoutTheMainPort() throws Exception {
        List<String> origins = List.of("https://shop.example.com:8443", "*");
        try (EponaBroker broker = builder()
                .withoutTcp()
                .vmName("gateways")
                .amqpPort(0)
                .stompOrigins(origins)
                .start()) {
            Recorded gateway = RecordingGatewayProvider.of(broker);

            assertEquals(0, broker.port());
            assertEquals(
                    new InetSocketAddress("127.0.0.1", 0), gateway.settings().address());
            assertEquals(origins, gateway.settings().origins());
            assertFalse(gateway.settings().requiresTls());
            assertFalse(gateway.host().hasUsers());
        }
    }

    @Test
    void shouldCloseAGatewaysPortFirstAndStopItAfterTheCore() throws Exception {
        EponaBroker broker = builder().amqpPort(0).start();
        try (broker) {
            Recorded gateway = RecordingGatewayProvider.of(broker);
            GatewayClient client = new GatewayClient("amqp", "127.0.0.1:1", List.of(), false);
            gateway.onClose().add(() -> assertTrue(gateway.socket().isClosed()));
            gateway.onClose()
                    .add(() -> assertThrows(
                            RejectedExecutionException.class,
                            () -> gateway.host().connect(client, new Transports.Endpoint(null, _ -> null))));
        }

        assertNull(RecordingGatewayProvider.of(broker));
    }

    @Test
    void shouldNotStartAGatewayForABrokerThatHasStopped() throws Exception {
        BrokerGateways gateways = new BrokerGateways(GatewayPlatform.SYSTEM, () -> null, Users::none);
        gateways.close();

        gateways.start(
                "amqp",
                new GatewaySettings(
                        new InetSocketAddress("127.0.0.1", 0), null, false, 1, 1, 1, List.of(), IdleTimeouts.DEFAULT));

        assertEquals(0, gateways.port("amqp"));
    }

    @Test
    void shouldNameTheArtifactOfAMissingGateway() {
        BrokerStartException e =
                assertThrows(BrokerStartException.class, builder().stompPort(0)::start);

        assertEquals(Reason.INVALID_SETTING, e.reason());
        assertTrue(e.getMessage().endsWith("protocol=stomp artifact=io.epona:epona-stomp"), e::getMessage);
    }

    @Test
    void shouldReleaseTheMainPortIfAGatewayCannotListen() throws Exception {
        int port = Ports.next();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            BrokerStartException e = assertThrows(
                    BrokerStartException.class, builder().port(port).amqpPort(other.getLocalPort())::start);

            assertEquals(Reason.ADDRESS_NOT_AVAILABLE, e.reason());
            assertTrue(
                    e.getMessage().contains("protocol=amqp host=127.0.0.1 port=" + other.getLocalPort()),
                    e::getMessage);
        }
        builder().port(port).start().close();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 65_536})
    void shouldRejectAPortOutOfRange(int port) {
        BrokerStartException e =
                assertThrows(BrokerStartException.class, builder().amqpPort(port)::start);

        assertEquals("port not allowed: port=" + port + " allowed=0..65535", e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop.example.com", "https://shop.example.com/", "https://*.example.com"})
    void shouldRejectAnOriginThatNoBrowserSends(String origin) {
        assertThrows(IllegalArgumentException.class, () -> builder().stompOrigins(List.of(origin)));
    }

    @ParameterizedTest
    @CsvSource({
        "alice, secret, true, true, SCRAM",
        "bob, secret, true, true, LDAP",
        "bob, secret, false, true, SCRAM",
        "bob, secret, false, false, SCRAM",
        "'', secret, true, true, OIDC",
        "'', secret, true, false, SCRAM",
        "bob, eyJhbGciOiJub25lIn0.e30., true, true, OIDC",
        "alice, eyJhbGciOiJub25lIn0.e30., true, true, OIDC",
        "alice, eyJhbGciOiJub25lIn0.e30., true, false, SCRAM",
        "bob, three.plain.words, true, true, LDAP"
    })
    void shouldChooseTheMechanismOfAUser(
            String user, String password, boolean hasLdap, boolean hasOidc, LoginMechanism expected) {
        UserDirectory directory = (name, _) -> new UserDirectory.Account(name, Set.of());
        DirectorySettings settings =
                new DirectorySettings(hasLdap ? directory : null, hasOidc ? directory : null, Map.of(), Duration.ZERO);
        Users users = Users.of(List.of(ALICE), false, null)
                .with(hasLdap || hasOidc ? new DirectoryAuthenticator(settings) : null);

        assertEquals(
                expected,
                new BrokerGateways(GatewayPlatform.SYSTEM, () -> null, () -> users).mechanismFor(user, password));
    }

    @Test
    void shouldFollowAReloadOfTheUsers() {
        AtomicReference<Users> users = new AtomicReference<>(Users.none());
        GatewayHost host = new BrokerGateways(GatewayPlatform.SYSTEM, () -> null, users::get);
        assertTrue(host.isAnonymousAllowed());

        users.set(Users.of(List.of(ALICE), false, null));

        assertTrue(host.hasUsers());
        assertFalse(host.isAnonymousAllowed());
    }
}
