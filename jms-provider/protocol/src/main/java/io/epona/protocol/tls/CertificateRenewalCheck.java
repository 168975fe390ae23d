package io.epona.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Rejects a renewed certificate that the peers of the one in force would reject. Their trusted CAs and the names by
 * which they connect are not known here, so the certificate in force stands for what works.
 */
final class CertificateRenewalCheck {
    private CertificateRenewalCheck() {}

    /** Both chains begin with the server's own certificate. */
    static void check(List<X509Certificate> former, List<X509Certificate> renewed) throws GeneralSecurityException {
        X509Certificate own = renewed.get(0);
        CertificateUsage.SERVER.require(own);
        if (hasIntermediate(renewed)) {
            checkIssuer(own, renewed.get(1));
        } else if (hasIntermediate(former)
                && own.getIssuerX500Principal().equals(former.get(0).getIssuerX500Principal())) {
            throw new CertificateException(
                    "intermediate certificate is missing: issuer=" + own.getIssuerX500Principal());
        }
        List<String> formerHosts = CertificateSubjectNames.hosts(former.get(0));
        List<String> hosts = CertificateSubjectNames.hosts(own);
        boolean isAnyKept = formerHosts.stream()
                .anyMatch(host -> hosts.stream()
                        .anyMatch(name -> CertificateSubjectNames.matches(name, host)
                                || CertificateSubjectNames.matches(host, name)));
        if (!formerHosts.isEmpty() && !isAnyKept) {
            throw new CertificateException(
                    "certificate is for none of the former hosts, restart if that is intended: names=" + hosts
                            + " formerNames=" + formerHosts);
        }
    }

    private static boolean hasIntermediate(List<X509Certificate> chain) {
        return chain.size() > 1
                && !chain.get(1).getSubjectX500Principal().equals(chain.get(1).getIssuerX500Principal());
    }

    /**
     * Later certificates are not checked: a peer may have its own path from there, as around an expired
     * cross-signature.
     */
    private static void checkIssuer(X509Certificate own, X509Certificate issuer) throws CertificateException {
        try {
            issuer.checkValidity();
            own.verify(issuer.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new CertificateException("intermediate certificate does not fit: subject="
                    + issuer.getSubjectX500Principal() + " cause=" + ExplainingCertificateVerifier.explained(e));
        }
    }
}
