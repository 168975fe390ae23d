package io.epona.protocol.tls;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLContext;

/**
 * How a server speaks TLS.
 *
 * @param files its certificate is needed, and its trust if it accepts certificates of clients
 */
public record ServerTls(TlsFiles files, ClientCertificates clients) {
    /** Whether clients show certificates. */
    public enum ClientCertificates {
        /** They are not asked. */
        NONE,
        /** They may. */
        OPTIONAL,
        /** Who shows none is not served. */
        REQUIRED;

        /** As in configurations. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Makes what connections are accepted with. It speaks TLS 1.2 and 1.3, and follows the files: when one has changed, the
     * next connection is accepted with the new ones, and those that are there go on. Files that cannot be used are logged,
     * and the former ones stay in force. An engine may read files when it is made, so that is nothing for an event loop.
     *
     * @throws TlsException if one of the files cannot be used, or is missing
     */
    public SSLContext context() throws TlsException {
        if (files.certificate() == null) {
            throw new TlsException("TLS needs a certificate");
        } else if ((clients == ClientCertificates.NONE) != (files.trust() == null)) {
            throw new TlsException("TLS asks clients for certificates if it is told who may issue them, and only then:"
                    + " clientCertificates=" + clients.label() + " trust=" + files.trust());
        }
        return new FollowingContext(new FollowingContext.Current(this));
    }

    /**
     * The host names and addresses that the certificate is for.
     *
     * @throws TlsException if it cannot be used
     */
    public List<String> hosts() throws TlsException {
        return CertificateNames.hosts(Identity.read(files).chain().get(0));
    }

    /**
     * Until when others believe the certificate and those that lead to its authority.
     *
     * @throws TlsException if it cannot be used, as one that has expired
     */
    public Instant validUntil() throws TlsException {
        return Identity.read(files).chain().stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
