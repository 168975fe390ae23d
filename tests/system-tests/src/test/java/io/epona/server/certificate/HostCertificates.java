package io.epona.server.certificate;

import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/** A CA, and its certificate for the servers of a test on this machine. */
public final class HostCertificates {
    private final LocalCertificateAuthority authority;
    private final Path localhost;

    public HostCertificates(Path directory) throws Exception {
        authority = LocalCertificateAuthority.in(directory);
        localhost = issue("localhost", "dns:localhost,ip:127.0.0.1");
    }

    /** The default curve depends on the JDK. */
    private Path issue(String host, String names) throws Exception {
        return authority.issue(host, "CN=" + host, 2, "-groupname", "secp256r1", "-ext", "san=" + names);
    }

    public Path trust() {
        return authority.certificate();
    }

    /** The certificate with its key. */
    public Path localhost() {
        return localhost;
    }

    /** Issues a certificate that is not for this machine. */
    public Path otherHost() throws Exception {
        return issue("other.invalid", "dns:other.invalid");
    }

    public static ServerTls serverTls(Path certificate) {
        return new ServerTls(new TlsFiles(certificate, null, null, null), ServerTls.ClientCertificates.NONE);
    }

    public SSLContext trustingContext() throws TlsException {
        return new ClientTls(new TlsFiles(null, null, null, trust()), null).readFiles();
    }
}
