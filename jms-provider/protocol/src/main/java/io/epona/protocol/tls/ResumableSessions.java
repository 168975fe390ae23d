package io.epona.protocol.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The context for one content of a side's files, which holds its resumable sessions and ticket keys. A resumed session
 * verifies no certificate, so the context is replaced as soon as a full handshake could reject a peer that it has
 * accepted. Thread-safe.
 */
final class ResumableSessions {
    private final KeyManager[] keys;
    private ExplainingCertificateVerifier trust;
    private SSLContext context;

    /**
     * @param certificate the file to blame for a failure
     * @param identity null to present no certificate
     * @param trust null to request no certificate from the peer
     */
    ResumableSessions(Path certificate, TlsKeyMaterial identity, ExplainingCertificateVerifier trust)
            throws TlsException {
        this.trust = trust;
        try {
            keys = identity == null ? null : identity.keyManagers();
            context = newContext(trust);
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(certificate, ExplainingCertificateVerifier.explained(e), e);
        }
    }

    /** The context for the next connection. */
    synchronized SSLContext context() {
        if (trust != null && !trust.wouldAcceptAgain()) {
            try {
                ExplainingCertificateVerifier next = trust.withoutHistory();
                context = newContext(next);
                trust = next;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("the JDK rejects the keys that it has accepted before", e);
            }
        }
        return context;
    }

    private SSLContext newContext(TrustManager verifier) throws GeneralSecurityException {
        SSLContext created = SSLContext.getInstance("TLS");
        created.init(keys, verifier == null ? null : new TrustManager[] {verifier}, null);
        return created;
    }
}
