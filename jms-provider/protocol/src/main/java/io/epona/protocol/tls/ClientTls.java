package io.epona.protocol.tls;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A client's TLS settings.
 *
 * @param hostName the name expected in every broker's certificate; null for each host's name in the URI
 * @param context the application's own, which replaces the files and chooses the protocol versions; null for none
 */
public record ClientTls(TlsFiles files, String hostName, SSLContext context) {
    /** Starts the error for a certificate that no trusted CA has issued. */
    public static final String UNTRUSTED_CA = "untrusted CA";

    static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

    /** With key and trust material from files. */
    public ClientTls(TlsFiles files, String hostName) {
        this(files, hostName, null);
    }

    /** See {@link ClientTlsContexts#engine}. */
    SSLEngine engine(String host, int port, ClientTlsContexts contexts) throws TlsException {
        SSLContext source = context == null ? contexts.of(files) : context;
        SSLEngine engine = source.createSSLEngine(hostName == null ? host : hostName, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(restrict(engine.getSSLParameters()));
        return engine;
    }

    /** Secures a blocking socket that is connected. Reads the files each time, and resumes no session. */
    public SSLSocket socket(Socket connected, String host) throws TlsException, IOException {
        SSLContext source = context == null ? readFiles() : context;
        SSLSocket socket = (SSLSocket) source.getSocketFactory()
                .createSocket(connected, hostName == null ? host : hostName, connected.getPort(), true);
        socket.setSSLParameters(restrict(socket.getSSLParameters()));
        return socket;
    }

    private SSLParameters restrict(SSLParameters parameters) {
        if (context == null) {
            parameters.setProtocols(VERSIONS);
        }
        // Host name verification, as in HTTPS.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return parameters;
    }

    /**
     * Creates a context from the files. Its sockets do not verify host names unless they are told to.
     *
     * @throws TlsException if one of the files cannot be used
     */
    public SSLContext readFiles() throws TlsException {
        return new ClientTlsContexts().of(files);
    }
}
