package io.epona.protocol.tls;

import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/** Extracts the subject's names from a certificate. */
public final class CertificateSubjectNames {
    /** The subject alternative name types that are text: e-mail, DNS, URI and IP address. */
    private static final Set<Integer> TEXTS = Set.of(1, 2, 6, 7);

    private static final Set<Integer> HOSTS = Set.of(2, 7);

    private CertificateSubjectNames() {}

    /** The host names and addresses among the alternative names. */
    public static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            return (alternatives == null ? List.<List<?>>of() : alternatives)
                    .stream()
                            .filter(alternative -> HOSTS.contains(alternative.get(0)))
                            .map(alternative -> alternative.get(1).toString())
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** Whether a name from {@link #hosts}, which may have a wildcard, is for a host. */
    public static boolean matches(String name, String host) {
        if (name.contains(":") && host.contains(":")) {
            // IPv6 addresses have several spellings. Literals are not looked up.
            return new InetSocketAddress(name, 0).equals(new InetSocketAddress(host, 0));
        }
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host) || dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot));
    }

    /** The names of the peer's certificate; empty if it presented none. */
    public static List<String> ofPeer(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    /** The whole subject, its common name, then the alternative names in their order. */
    public static List<String> of(X509Certificate certificate) {
        Set<String> names = new LinkedHashSet<>();
        String subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        try {
            names.add(subject);
            for (Rdn part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    names.add(part.getValue().toString());
                }
            }
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (TEXTS.contains(alternative.get(0))) {
                    names.add(alternative.get(1).toString());
                }
            }
        } catch (InvalidNameException | CertificateParsingException e) {
            // The certificate was already accepted, so the names read so far still count.
            return List.copyOf(names);
        }
        return List.copyOf(names);
    }
}
