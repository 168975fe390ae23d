package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.assertSendsAndReceives;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory.Account;
import io.epona.directory.OidcDirectory;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with the tokens of an OpenID Connect issuer. */
@Extended
class OidcLoginTest {
    private static final String OIDC = "&authentication=oidc";
    private static final Date PAST = new Date(1_000_000);

    private static HostCertificates certificates;

    private MockIssuer issuer;

    @BeforeAll
    static void createCertificates(@TempDir Path shared) throws Exception {
        certificates = new HostCertificates(shared);
    }

    @BeforeEach
    void start() throws Exception {
        issuer = new MockIssuer(certificates.localhost());
    }

    @AfterEach
    void stop() {
        issuer.close();
    }

    private static OidcDirectory.Builder directory(String url) {
        return OidcDirectory.builder(url, MockIssuer.AUDIENCE)
                .trust(certificates.trust())
                .timeout(Duration.ofMillis(DirectoryBroker.TIMEOUT_MS));
    }

    private String unavailability(OidcDirectory.Builder builder) {
        return assertThrows(IOException.class, () -> builder.build().authenticate("", issuer.sign(issuer.claims())))
                .getMessage();
    }

    @Test
    void shouldServeClientsTheCommandLineAndHttp(@TempDir Path files) throws Exception {
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.OIDC_ISSUER, issuer.url())
                .override(ConfigKey.OIDC_AUDIENCE, MockIssuer.AUDIENCE)
                .override(ConfigKey.OIDC_TRUST, certificates.trust())
                .override(ConfigKey.DIRECTORY_TIMEOUT_MS, DirectoryBroker.TIMEOUT_MS);
        String token = issuer.sign(issuer.claims());
        String expired = issuer.sign(issuer.claims().expirationTime(PAST));
        Path longToken = Files.writeString(
                files.resolve("token"), issuer.sign(issuer.claims().claim("more", "x".repeat(10_000))) + "\r\n");
        try (DirectoryBroker broker = new DirectoryBroker(files, certificates, settings, UnaryOperator.identity());
                JMSContext context = broker.connect(OIDC, "ops", token)) {
            assertSendsAndReceives(context);
            CliResult sent =
                    CliResult.run("text", "send", "queue://orders", "--url", broker.uri("&tokenFile=" + longToken));

            assertEquals(0, sent.exitCode(), sent::toString);
            assertContains(
                    "\"user\":\"alice\",\"roles\":[\"shop\"]",
                    broker.me("Bearer " + token).body());
            assertEquals(401, broker.me("Bearer " + expired).statusCode());
            assertContains("has expired", broker.assertFails("EPONA-6001", OIDC, "token", expired));
            assertContains("directory=oidc roles=shop", broker.log());
            assertFalse(broker.log().contains("user=ops"), "the token names the user");
            assertFalse(broker.log().contains(expired.split("\\.")[2]), broker.log());
        }
    }

    @Test
    void shouldNameTheSenderByTheToken(@TempDir Path files) throws Exception {
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.OIDC_ISSUER, issuer.url())
                .override(ConfigKey.OIDC_AUDIENCE, MockIssuer.AUDIENCE)
                .override(ConfigKey.OIDC_TRUST, certificates.trust())
                .override(ConfigKey.DIRECTORY_TIMEOUT_MS, DirectoryBroker.TIMEOUT_MS)
                .override(ConfigKey.VERIFY_SENDER, true);
        try (DirectoryBroker broker = new DirectoryBroker(files, certificates, settings, UnaryOperator.identity());
                JMSContext context = broker.connect(OIDC, "ops", issuer.sign(issuer.claims()))) {
            assertEquals("alice", DirectoryBroker.senderOf(context));
        }
    }

    @Test
    void shouldRefuseInvalidTokens() throws Exception {
        OidcDirectory directory = directory(issuer.url()).build();
        String[] valid = issuer.sign(issuer.claims()).split("\\.");
        String[] root = issuer.sign(issuer.claims().subject("root")).split("\\.");
        SignedJWT hmac =
                new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), issuer.claims().build());
        hmac.sign(new MACSigner(issuer.publicKey().toJSONString()));
        Map<String, String> tokens = new HashMap<>();
        tokens.put("no signature", new PlainJWT(issuer.claims().build()).serialize());
        tokens.put("public key as HMAC key", hmac.serialize());
        tokens.put("changed claims", valid[0] + "." + root[1] + "." + valid[2]);
        tokens.put("no token", "a password");
        tokens.put("other issuer", issuer.sign(issuer.claims().issuer(issuer.url() + "2")));
        tokens.put("no issuer", issuer.sign(issuer.claims().issuer(null)));
        tokens.put("other audience", issuer.sign(issuer.claims().audience("another")));
        tokens.put("no audience", issuer.sign(issuer.claims().audience((String) null)));
        tokens.put("expired", issuer.sign(issuer.claims().expirationTime(PAST)));
        tokens.put("no expiry", issuer.sign(issuer.claims().expirationTime(null)));
        tokens.put("not valid yet", issuer.sign(issuer.claims().notBeforeTime(MockIssuer.FUTURE)));
        tokens.put("no user", issuer.sign(issuer.claims().subject(null)));
        tokens.put("groups elsewhere", issuer.sign(issuer.claims().claim("_claim_names", Map.of("groups", "src1"))));
        tokens.put(
                "too many groups",
                issuer.sign(issuer.claims().claim("groups", null).claim("hasgroups", true)));
        tokens.put("groups in an object", issuer.sign(issuer.claims().claim("groups", Map.of("roles", List.of("a")))));
        tokens.put("objects as groups", issuer.sign(issuer.claims().claim("groups", List.of(Map.of("name", "a")))));
        tokens.put("logout token", issuer.sign(new JOSEObjectType("logout+jwt"), issuer.claims()));
        tokens.put("refresh token", issuer.sign(issuer.claims().claim("typ", "Refresh")));

        tokens.forEach((flaw, token) ->
                assertThrows(LoginRefusedException.class, () -> directory.authenticate("", token), flaw));
        assertEquals(
                "alice", directory.authenticate("", String.join(".", valid)).name());
        String hint = assertThrows(
                        LoginRefusedException.class, () -> directory.authenticate("", tokens.get("other audience")))
                .getMessage();
        assertTrue(hint.endsWith("audience mapper: expected=epona found=[another]"), hint);
    }

    @Test
    void shouldReadConfiguredClaimsOfAnRsaAccessToken() throws Exception {
        RSAKey key = new RSAKeyGenerator(2048).generate();
        issuer.publish(key);
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .type(new JOSEObjectType("at+jwt"))
                        .build(),
                issuer.claims()
                        .claim("https://example.invalid/name", "bob")
                        .claim("realm_access", Map.of("roles", List.of("a", "b")))
                        .build());
        token.sign(new RSASSASigner(key));

        OidcDirectory directory = directory(issuer.url())
                .userClaim("https://example.invalid/name")
                .groupsClaim("realm_access.roles")
                .build();

        assertEquals(new Account("bob", Set.of("a", "b")), directory.authenticate("", token.serialize()));
    }

    private String tokenWith(Map<String, ?> more) throws Exception {
        var claims = issuer.claims();
        more.forEach(claims::claim);
        return issuer.sign(claims);
    }

    @Test
    void shouldRefuseIdTokensUnlessToldOtherwise() throws Exception {
        OidcDirectory strict = directory(issuer.url()).build();
        OidcDirectory lenient = directory(issuer.url()).acceptIdTokens(true).build();

        for (Map<String, String> marks : List.of(
                Map.of("typ", "ID"),
                Map.of("token_use", "id"),
                Map.of("at_hash", "x"),
                Map.of("c_hash", "x"),
                Map.of("nonce", "x"),
                Map.of("tid", "x", "uti", "x"))) {
            String token = tokenWith(marks);
            assertContains(
                    "is an ID token",
                    assertThrows(LoginRefusedException.class, () -> strict.authenticate("", token), marks::toString)
                            .getMessage());
            assertEquals("alice", lenient.authenticate("", token).name());
        }
        for (Map<String, String> marks : List.of(
                Map.of("typ", "Bearer", "nonce", "x"),
                Map.of("scope", "openid", "nonce", "x"),
                Map.of("token_use", "access"),
                Map.of("tid", "x", "uti", "x", "azp", "x"),
                Map.of("tid", "x", "uti", "x", "appid", "x"))) {
            assertEquals("alice", strict.authenticate("", tokenWith(marks)).name());
        }
    }

    @Test
    void shouldFindTheRolesOfAClientIdWithDots() throws Exception {
        String token = tokenWith(Map.of(
                "resource_access",
                Map.of("com", Map.of("roles", List.of("other")), "com.example.mq", Map.of("roles", List.of("a")))));

        for (String client : List.of("com.example.mq", "com\\.example\\.mq", "\"com.example.mq\"")) {
            OidcDirectory directory = directory(issuer.url())
                    .groupsClaim("resource_access." + client + ".roles")
                    .build();
            assertEquals(Set.of("a"), directory.authenticate("", token).groups(), client);
        }
    }

    @Test
    void shouldReadOtherClaimsDespiteAnOverageOfGroups() throws Exception {
        String token = tokenWith(Map.of("hasgroups", true, "_claim_names", Map.of("groups", "src1"), "scp", "a b"));

        assertEquals(
                Set.of("a", "b"),
                directory(issuer.url())
                        .groupsClaim("scp")
                        .build()
                        .authenticate("", token)
                        .groups());
    }

    @Test
    void shouldFollowAKeyRotationAndOutlastAnOutage() throws Exception {
        OidcDirectory directory = directory(issuer.url()).build();
        String former = issuer.sign(issuer.claims());
        directory.authenticate("", former);

        issuer.rotateKey();
        assertEquals(
                "alice",
                directory.authenticate("", issuer.sign(issuer.claims())).name());

        issuer.stop();
        assertEquals(
                "bob",
                directory
                        .authenticate("", issuer.sign(issuer.claims().subject("bob")))
                        .name());
        // Refused, or put off by the limit on downloads.
        assertThrows(Exception.class, () -> directory.authenticate("", former));
        assertContains("keys cannot be downloaded", unavailability(directory(issuer.url())));
    }

    @Test
    void shouldTakeKeysOnlyFromAVerifiedIssuer() throws Exception {
        String plain = issuer.url().replace("https:", "http:");
        assertThrows(IllegalArgumentException.class, () -> directory(plain).build());
        assertContains("untrusted CA", unavailability(directory(issuer.url()).trust(null)));
        assertContains("another issuer", unavailability(directory(issuer.url() + "/")));
        try (MockIssuer other = new MockIssuer(certificates.otherHost())) {
            assertContains("another host", unavailability(directory(other.url())));
        }
        issuer.advertiseKeysAt(plain + "/keys");
        assertContains("must start with https://", unavailability(directory(issuer.url())));
    }
}
