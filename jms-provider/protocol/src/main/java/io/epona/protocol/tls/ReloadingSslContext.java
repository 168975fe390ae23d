package io.epona.protocol.tls;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** An SSLContext that delegates to another one, which it rebuilds when the certificate files change. Thread-safe. */
final class ReloadingSslContext extends SSLContext {
    ReloadingSslContext(Current current) {
        super(current, current.context().getProvider(), current.context().getProtocol());
    }

    /** The context built from the files as they were last seen. */
    static final class Current extends SSLContextSpi {
        private static final AsyncLogger LOGGER = AsyncLogger.of(ReloadingSslContext.class);

        private final ServerTls settings;
        private List<Object> seen;
        private SSLContext context;

        Current(ServerTls settings) throws TlsException {
            this.settings = settings;
            seen = settings.files().state();
            context = read();
        }

        private SSLContext read() throws TlsException {
            boolean asks = settings.clients() != ClientCertificates.NONE;
            return ClientTls.context(
                    settings.files(), asks ? ExplainingCertificateVerifier.read(settings.files()) : null);
        }

        synchronized SSLContext context() {
            List<Object> now = settings.files().state();
            if (!now.equals(seen)) {
                // Record the state first, so that a file that changes during the read is reloaded again.
                seen = now;
                try {
                    context = read();
                    LOGGER.info(
                            "TLS certificate reloaded: file={}",
                            settings.files().certificate());
                } catch (TlsException e) {
                    LOGGER.warn("TLS reload failed, keeping the previous files: {}", e.getMessage());
                }
            }
            return context;
        }

        private SSLParameters with(SSLParameters parameters) {
            parameters.setProtocols(ClientTls.VERSIONS);
            // Each of these setters resets the other.
            if (settings.clients() == ClientCertificates.REQUIRED) {
                parameters.setNeedClientAuth(true);
            } else {
                parameters.setWantClientAuth(settings.clients() == ClientCertificates.OPTIONAL);
            }
            return parameters;
        }

        private SSLEngine serving(SSLEngine engine) {
            engine.setUseClientMode(false);
            engine.setSSLParameters(with(engine.getSSLParameters()));
            return engine;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return serving(context().createSSLEngine());
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return serving(context().createSSLEngine(host, port));
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return with(context().getDefaultSSLParameters());
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return context().getSupportedSSLParameters();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return context().getServerSocketFactory();
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return context().getSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return context().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return context().getClientSessionContext();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("this context is initialized from its files");
        }
    }
}
