package io.epona.protocol.tls;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import java.security.GeneralSecurityException;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * An SSLContext that delegates to another one, which it rebuilds when the certificate files change. Files that are
 * unusable, or that peers would reject, change nothing. Thread-safe.
 */
public final class ReloadingSslContext extends SSLContext {
    private final Current current;

    /** A further check of the files, at startup and on each reload. */
    @FunctionalInterface
    public interface Check {
        /**
         * Throws if the peers would reject these files.
         *
         * @param former what is in force; null at startup
         */
        void run(Content former, Content read) throws GeneralSecurityException;
    }

    /**
     * The content of the files.
     *
     * @param chain this side's certificate, followed by its issuers
     * @param trust null if peers present no certificate
     */
    public record Content(List<X509Certificate> chain, X509TrustManager trust) {}

    /**
     * See {@link ServerTls#context}.
     *
     * @throws TlsException if a file is missing or cannot be used
     */
    public ReloadingSslContext(ServerTls tls) throws TlsException {
        this(tls, (former, read) -> {});
    }

    /** With a check in addition to those of every server. */
    public ReloadingSslContext(ServerTls tls, Check check) throws TlsException {
        this(new Current(tls, check));
    }

    private ReloadingSslContext(Current current) {
        super(current, current.context().getProvider(), current.context().getProtocol());
        this.current = current;
    }

    /** Reloads changed files, and so may block. Returns why the latest are not in force, or an empty string. */
    public String reloadError() {
        current.context();
        return current.error;
    }

    /** Reloads changed files, and so may block. Returns the earliest expiry in the chain that is in force. */
    public Instant validUntil() {
        current.context();
        return TlsKeyMaterial.validUntil(current.content.chain());
    }

    /** The context built from the last files that were usable. */
    private static final class Current extends SSLContextSpi {
        private static final AsyncLogger LOGGER = AsyncLogger.of(ReloadingSslContext.class);

        /** Rejected files are read again, since a certificate may only have been issued by a clock that is ahead. */
        private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

        private final ServerTls tls;
        private final Check check;
        private List<Object> seen;
        private long readNs;
        private ResumableSessions sessions;
        private volatile Content content;
        private volatile String error = "";

        Current(ServerTls tls, Check check) throws TlsException {
            tls.requireComplete();
            this.tls = tls;
            this.check = check;
            seen = tls.files().state();
            read();
        }

        /** Reads each file once, so that what is checked is what comes into force. */
        private void read() throws TlsException {
            TlsFiles files = tls.files();
            ExplainingCertificateVerifier trust =
                    tls.clients() == ClientCertificates.NONE ? null : ExplainingCertificateVerifier.read(files);
            TlsKeyMaterial keys = TlsKeyMaterial.read(files);
            Content read = new Content(keys.chain(), trust);
            try {
                check.run(content, read);
                if (content != null && !content.chain().equals(read.chain())) {
                    CertificateRenewalCheck.check(content.chain(), read.chain());
                }
            } catch (GeneralSecurityException e) {
                throw new TlsException(files.certificate(), e.getMessage());
            }
            sessions = new ResumableSessions(files.certificate(), keys, trust);
            content = read;
        }

        synchronized SSLContext context() {
            List<Object> now = tls.files().state();
            if (!now.equals(seen) || !error.isEmpty() && System.nanoTime() - readNs >= RETRY_NS) {
                // Record the state first, so that a file that changes during the read is reloaded again.
                seen = now;
                readNs = System.nanoTime();
                reload();
            }
            return sessions.context();
        }

        private void reload() {
            try {
                read();
                error = "";
                LOGGER.info("TLS certificate reloaded: file={}", tls.files().certificate());
            } catch (TlsException e) {
                if (!e.getMessage().equals(error)) {
                    LOGGER.warn("TLS reload failed, keeping the previous files: {}", e.getMessage());
                }
                error = e.getMessage();
            }
        }

        private SSLParameters with(SSLParameters parameters) {
            parameters.setProtocols(ClientTls.VERSIONS);
            // Each of these setters resets the other.
            if (tls.clients() == ClientCertificates.REQUIRED) {
                parameters.setNeedClientAuth(true);
            } else {
                parameters.setWantClientAuth(tls.clients() == ClientCertificates.OPTIONAL);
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
