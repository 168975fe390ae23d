package io.epona.protocol.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The extended key usages by which a certificate may be restricted to one side of a connection. */
public enum CertificateUsage {
    SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

    private static final String ANY = "2.5.29.37.0";

    private final String label;
    private final String oid;

    CertificateUsage(String label, String oid) {
        this.label = label;
        this.oid = oid;
    }

    /** @throws CertificateException if a peer would reject the certificate on this side */
    public void require(X509Certificate certificate) throws CertificateException {
        List<String> usages = certificate.getExtendedKeyUsage();
        if (usages != null && !usages.contains(oid) && !usages.contains(ANY)) {
            throw new CertificateException("certificate lacks an extended key usage: missing=" + label + " subject="
                    + certificate.getSubjectX500Principal());
        }
    }
}
