package io.epona.protocol.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** A trust manager that delegates to the JDK's, and explains a rejected certificate in one line. Thread-safe. */
final class ExplainingCertificateVerifier extends X509ExtendedTrustManager {
    /** Makes the JDK consult revocation lists or an OCSP responder. */
    private static final String REVOCATION_PROPERTY = "com.sun.net.ssl.checkRevocation";

    private final X509ExtendedTrustManager jdk;

    /** When the first of the certificates that were valid when it accepted them expires. */
    private final AtomicLong firstExpiryMs = new AtomicLong(Long.MAX_VALUE);

    private ExplainingCertificateVerifier(X509ExtendedTrustManager jdk) {
        this.jdk = jdk;
    }

    static ExplainingCertificateVerifier read(TlsFiles files) throws TlsException {
        Path file = files.trust();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(file == null ? null : authorities(file, files));
            return new ExplainingCertificateVerifier((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new TlsException(file, explained(e), e);
        }
    }

    /** Whether every chain that it has accepted is certain to be accepted now. */
    boolean wouldAcceptAgain() {
        return InstantSource.system().millis() < firstExpiryMs.get() && !Boolean.getBoolean(REVOCATION_PROPERTY);
    }

    /** A verifier with the same CAs that has accepted nothing yet. */
    ExplainingCertificateVerifier withoutHistory() {
        return new ExplainingCertificateVerifier(jdk);
    }

    private static KeyStore authorities(Path file, TlsFiles files)
            throws TlsException, GeneralSecurityException, IOException {
        byte[] content = TlsFiles.read(file);
        List<PemBlock> blocks = PemBlock.all(file, content);
        KeyStore store;
        if (blocks.isEmpty()) {
            store = KeyStoreLoader.open(file, content, files.password());
        } else {
            store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate certificate : KeyStoreLoader.certificates(blocks)) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
        }
        if (store.size() == 0) {
            throw new TlsException(
                    file,
                    blocks.isEmpty() ? "store shows no certificate, is its password right?" : "no certificate in it");
        }
        return store;
    }

    /** The root cause; the wrapping exceptions say less. */
    private static Throwable root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    private static boolean isOutsideValidity(Throwable root) {
        return root instanceof CertificateExpiredException || root instanceof CertificateNotYetValidException;
    }

    /** Why a file cannot be used. */
    static String explained(Throwable failure) {
        Throwable root = root(failure);
        String text = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
        return isOutsideValidity(root) ? "certificate is not valid at this time: " + text : text;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, String host, Check check) throws CertificateException {
        long startMs = InstantSource.system().millis();
        try {
            check.run();
        } catch (CertificateException e) {
            throw new CertificateException(rejectionReason(chain, host, e), e);
        }
        for (X509Certificate certificate : chain) {
            long expiryMs = certificate.getNotAfter().getTime();
            if (expiryMs >= startMs) {
                firstExpiryMs.accumulateAndGet(expiryMs, Math::min);
            }
        }
    }

    private static String rejectionReason(X509Certificate[] chain, String host, CertificateException e) {
        X509Certificate own = chain[0];
        String subject = " subject=" + own.getSubjectX500Principal();
        Throwable root = root(e);
        if (isOutsideValidity(root)) {
            return "certificate is not valid at this time:" + subject + " " + root.getMessage();
        } else if (root instanceof CertPathBuilderException) {
            return ClientTls.UNTRUSTED_CA + ", or missing intermediate certificate:" + subject + " issuer="
                    + chain[chain.length - 1].getIssuerX500Principal();
        } else if (root == e && host != null) {
            return "certificate is for another host: host=" + host + " names=" + CertificateSubjectNames.of(own);
        }
        return "certificate rejected:" + subject + " cause=" + root.getMessage();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, engine.getPeerHost(), () -> jdk.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, null, () -> jdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(
                chain,
                ((SSLSocket) socket).getHandshakeSession().getPeerHost(),
                () -> jdk.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, null, () -> jdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, null, () -> jdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, null, () -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
