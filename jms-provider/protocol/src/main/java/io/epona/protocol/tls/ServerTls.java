package io.epona.protocol.tls;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLContext;

/**
 * A server's TLS settings.
 *
 * @param files must name a certificate, and trusted CAs if client certificates are accepted
 */
public record ServerTls(TlsFiles files, ClientCertificates clients) {
    /** Whether clients present certificates (mutual TLS). */
    public enum ClientCertificates {
        /** None is requested. */
        NONE,
        /** A certificate is optional. */
        OPTIONAL,
        /** A client without a certificate is rejected. */
        REQUIRED;

        /** The value in settings. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Creates the context for accepting connections with TLS 1.2 or 1.3. It reloads changed files for the next
     * connection; existing connections are unaffected. Unusable files are logged, and the previous ones stay in force.
     * Creating an engine may read files, so do not do that on an event loop.
     *
     * @throws TlsException if a file is missing or cannot be used
     */
    public SSLContext context() throws TlsException {
        return new ReloadingSslContext(this);
    }

    void requireComplete() throws TlsException {
        if (files.certificate() == null) {
            throw new TlsException("TLS needs a certificate");
        } else if ((clients == ClientCertificates.NONE) != (files.trust() == null)) {
            throw new TlsException("client certificates and trusted CAs must be configured together:"
                    + " clientCertificates=" + clients.label() + " trust=" + files.trust());
        }
    }

    /**
     * The host names and addresses that the certificate is for.
     *
     * @throws TlsException if it cannot be used
     */
    public List<String> hosts() throws TlsException {
        return CertificateSubjectNames.hosts(TlsKeyMaterial.read(files).chain().get(0));
    }

    /**
     * The earliest expiry in the certificate chain.
     *
     * @throws TlsException if the certificate cannot be used, for example because it has expired
     */
    public Instant validUntil() throws TlsException {
        return TlsKeyMaterial.validUntil(TlsKeyMaterial.read(files).chain());
    }
}
