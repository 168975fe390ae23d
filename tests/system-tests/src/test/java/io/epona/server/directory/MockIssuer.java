package io.epona.server.directory;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.epona.harness.Ports;
import io.epona.server.certificate.HostCertificates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** An OpenID Connect issuer on loopback, which publishes one key. Thread-safe. */
final class MockIssuer implements AutoCloseable {
    static final String AUDIENCE = "epona";
    static final Date FUTURE = Date.from(Instant.parse("2100-01-01T00:00:00Z"));

    private final HttpsServer server;
    private final String url;
    private volatile JWK published;
    private volatile ECKey key;
    private volatile String keysUrl;

    MockIssuer(Path certificate) throws Exception {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next()), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(HostCertificates.serverTls(certificate).context()));
        url = "https://127.0.0.1:" + server.getAddress().getPort() + "/realm";
        keysUrl = url + "/keys";
        rotateKey();
        serve(
                "/realm/.well-known/openid-configuration",
                () -> "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(url, keysUrl));
        serve("/realm/keys", () -> new JWKSet(published).toString());
        server.start();
    }

    private void serve(String path, Supplier<String> json) {
        server.createContext(path, exchange -> {
            try (exchange) {
                byte[] body = json.get().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    String url() {
        return url;
    }

    void advertiseKeysAt(String newUrl) {
        keysUrl = newUrl;
    }

    void publish(JWK newKey) {
        published = newKey;
    }

    JWK publicKey() {
        return published.toPublicJWK();
    }

    void rotateKey() throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256)
                .keyID(UUID.randomUUID().toString())
                .generate();
        published = key;
    }

    /** Valid claims of alice, who is in the group {@code shop}. */
    JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(url)
                .audience(List.of("another", AUDIENCE))
                .expirationTime(FUTURE)
                .subject("alice")
                .claim("groups", List.of("shop"));
    }

    String sign(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(null, claims);
    }

    /** @param type for the header; null for none */
    String sign(JOSEObjectType type, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(type)
                        .keyID(key.getKeyID())
                        .build(),
                claims.build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    void stop() {
        server.stop(0);
    }

    @Override
    public void close() {
        stop();
    }
}
