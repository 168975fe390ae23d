package io.epona.protocol.tls;

import java.nio.file.Path;

/** The TLS settings cannot be used. The message names the file and its problem, or the conflicting settings. */
public final class TlsException extends Exception {
    private static final long serialVersionUID = 1L;

    TlsException(Path file, String reason, Throwable cause) {
        super("file cannot be used for TLS: file=" + file + " reason=" + reason, cause);
    }

    TlsException(String message) {
        super(message);
    }

    TlsException(Path file, String reason) {
        this(file, reason, null);
    }
}
