package io.epona.testing.production;

import io.epona.harness.Jdk;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate for {@code localhost} and {@code 127.0.0.1}. The first use in a JVM runs {@code keytool}.
 * Thread-safe.
 */
public final class LoopbackTls {
    /** Of the {@link #keyStore}. */
    public static final String STORE_PASSWORD = "changeit";

    private static final String ALIAS = "broker";
    private static final String KEYTOOL_OPTIONS = "-J-XX:TieredStopAtLevel=1 -J-Dkeystore.pkcs12.keyPbeIterationCount=1"
            + " -genkeypair -keyalg EC -storetype PKCS12 -dname CN=localhost -startdate -1d -validity 30"
            + " -ext san=dns:localhost,ip:127.0.0.1 -ext eku=serverAuth,clientAuth";

    private static final LoopbackTls INSTANCE = create();

    private final Path keyStore;
    private final Path certificateAndKey;
    private final Path trust;
    private final SSLContext clientContext;

    private LoopbackTls(Path keyStore) throws GeneralSecurityException, IOException {
        this.keyStore = keyStore;
        KeyStore keys = KeyStore.getInstance(keyStore.toFile(), STORE_PASSWORD.toCharArray());
        String certificate = pem("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded());
        byte[] key = keys.getKey(ALIAS, STORE_PASSWORD.toCharArray()).getEncoded();
        certificateAndKey = SharedFiles.write("broker.pem", certificate + pem("PRIVATE KEY", key));
        trust = SharedFiles.write("trust.pem", certificate);
        TrustManagerFactory trusting = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusting.init(keys);
        clientContext = SSLContext.getInstance("TLS");
        clientContext.init(null, trusting.getTrustManagers(), null);
    }

    /** The PEM file for {@code tls.certificate}. */
    public static Path certificateAndKey() {
        return INSTANCE.certificateAndKey;
    }

    /** The certificate and its key in PKCS #12, for other brokers. */
    public static Path keyStore() {
        return INSTANCE.keyStore;
    }

    /** The PEM file that clients trust. */
    public static Path trust() {
        return INSTANCE.trust;
    }

    /** For clients that take a context instead of files. */
    public static SSLContext clientContext() {
        return INSTANCE.clientContext;
    }

    /** Turns an {@code epona://} URI into one with TLS that trusts this certificate. */
    public static String secure(String uri) {
        return uri.replaceFirst("^epona://", "epona+tls://") + (uri.contains("?") ? "&" : "?") + "tlsTrust="
                + URLEncoder.encode(trust().toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static LoopbackTls create() {
        try {
            // Keytool rejects an empty file.
            Path store = SharedFiles.write("broker.p12", "");
            Files.delete(store);
            List<String> command = new ArrayList<>();
            command.add(Jdk.tool("keytool"));
            command.addAll(List.of(KEYTOOL_OPTIONS.split(" ")));
            command.addAll(List.of("-alias", ALIAS, "-storepass", STORE_PASSWORD, "-keystore", store.toString()));
            Process keytool =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(keytool.getInputStream().readAllBytes(), Charset.defaultCharset());
            if (keytool.onExit().join().exitValue() != 0) {
                throw new IOException("keytool failed: " + output.strip());
            }
            return new LoopbackTls(store);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot create the test certificate", e);
        }
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }
}
