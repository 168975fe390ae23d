package io.epona.protocol.tls;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The contexts that a client has built from files, so that its next sockets resume their TLS sessions. A context is
 * dropped with its sessions when the content of a file changes. Thread-safe.
 */
public final class ClientTlsContexts {
    private static final int LIMIT = 64;

    /** In the order of their last use. */
    private final Map<TlsFiles, Entry> entries = new LinkedHashMap<>();

    /** Each entry has its own lock, so that files on a slow disk delay only their own connections. */
    private static final class Entry {
        private List<Object> content;
        private Instant validUntil;
        private ResumableSessions sessions;

        synchronized SSLContext context(TlsFiles files) throws TlsException {
            // Before the read, so that a file that changes meanwhile is read again.
            List<Object> now = files.content();
            if (!now.equals(content) || !InstantSource.system().instant().isBefore(validUntil)) {
                content = null;
                ExplainingCertificateVerifier trust = ExplainingCertificateVerifier.read(files);
                TlsKeyMaterial identity = files.certificate() == null ? null : TlsKeyMaterial.read(files);
                sessions = new ResumableSessions(files.certificate(), identity, trust);
                validUntil = identity == null
                        ? Instant.MAX
                        : identity.certificate().getNotAfter().toInstant();
                content = now;
            }
            return sessions.context();
        }
    }

    /**
     * Creates the engine for a new socket. Reads the files each time, so that renewed certificates apply at once.
     *
     * @param host the broker's name in the URI
     * @throws TlsException if one of the files cannot be used
     */
    public SSLEngine engine(ClientTls tls, String host, int port) throws TlsException {
        return tls.engine(host, port, this);
    }

    /** Reads the files, and returns the context for what they contain. */
    SSLContext of(TlsFiles files) throws TlsException {
        return entry(files).context(files);
    }

    private synchronized Entry entry(TlsFiles files) {
        Entry known = entries.remove(files);
        if (entries.size() == LIMIT) {
            entries.remove(entries.keySet().iterator().next());
        }
        entries.put(files, known == null ? new Entry() : known);
        return entries.get(files);
    }
}
