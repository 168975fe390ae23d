package io.epona.protocol.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/**
 * How a client speaks TLS.
 *
 * @param hostName what the certificates of all hosts are to be for; null for the name that each is connected by
 * @param context the application's own, which replaces the files and chooses the protocol versions; null for none
 */
public record ClientTls(TlsFiles files, String hostName, SSLContext context) {
    static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

    /** With key and trust material from files. */
    public ClientTls(TlsFiles files, String hostName) {
        this(files, hostName, null);
    }

    /**
     * One end of a connection that is about to be made. Reads the files, so that renewed ones count at once.
     *
     * @param host by which the broker is connected
     * @throws TlsException if one of the files cannot be used
     */
    public SSLEngine engine(String host, int port) throws TlsException {
        SSLContext source = context == null ? context(files, Trust.read(files)) : context;
        SSLEngine engine = source.createSSLEngine(hostName == null ? host : hostName, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        if (context == null) {
            parameters.setProtocols(VERSIONS);
        }
        // As for web pages: the host is to be among the names in the certificate.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** @param trust null to ask the other side for no certificate */
    static SSLContext context(TlsFiles files, Trust trust) throws TlsException {
        try {
            KeyManager[] keys =
                    files.certificate() == null ? null : Identity.read(files).keyManagers();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust == null ? null : new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(files.certificate(), Trust.explained(e), e);
        }
    }
}
