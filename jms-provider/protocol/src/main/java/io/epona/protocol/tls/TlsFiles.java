package io.epona.protocol.tls;

import io.epona.logging.FileErrors;
import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The TLS files of one side. Each is PEM or a PKCS #12 store, whatever its name.
 *
 * @param certificate this side's certificate with its intermediate certificates; null for none
 * @param key the private key; null if it is in the certificate's file
 * @param passwordFile its first line is the password of encrypted keys and stores; null if nothing is encrypted
 * @param trust the CAs trusted for the peer's certificate; null for the JDK's defaults
 */
public record TlsFiles(Path certificate, Path key, Path passwordFile, Path trust) {
    /** Null without a password. */
    char[] password() throws TlsException {
        if (passwordFile == null) {
            return null;
        }
        try (TextLineReader lines = TextLineReader.of(passwordFile)) {
            String first = lines.next();
            if (first == null || first.isEmpty()) {
                throw new TlsException(passwordFile, "no password on its first line");
            }
            return first.toCharArray();
        } catch (IOException e) {
            throw new TlsException(passwordFile, "cannot be read: " + FileErrors.describe(e), e);
        }
    }

    static byte[] read(Path file) throws TlsException {
        try {
            return FileErrors.naming("read", file, () -> Files.readAllBytes(file));
        } catch (IOException e) {
            throw new TlsException(file, "cannot be read: " + FileErrors.describe(e), e);
        }
    }

    /**
     * A fingerprint of what the files contain, and of the JDK's default CAs if those apply. Unlike {@link #state}, it
     * misses no change within the resolution of a timestamp.
     */
    List<Object> content() throws TlsException {
        List<Object> content = new ArrayList<>();
        Stream.of(certificate, key, passwordFile, trust)
                .filter(Objects::nonNull)
                .forEach(file -> content.add(digest(file)));
        if (trust == null) {
            content.add(new HashSet<>(
                    List.of(ExplainingCertificateVerifier.read(this).getAcceptedIssuers())));
        }
        return content;
    }

    /** Equal to no other for an unreadable file, or for a pipe, which can be read only once. */
    private static Object digest(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()
                    ? ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)))
                    : new Object();
        } catch (IOException | NoSuchAlgorithmException e) {
            return new Object();
        }
    }

    /** A fingerprint that changes when one of the files is written, replaced, removed or made readable. */
    List<Object> state() {
        List<Object> state = new ArrayList<>();
        Stream.of(certificate, key, passwordFile, trust)
                .filter(Objects::nonNull)
                .forEach(file -> {
                    try {
                        BasicFileAttributes about = Files.readAttributes(file, BasicFileAttributes.class);
                        state.add(about.lastModifiedTime());
                        state.add(about.size());
                        state.add(Files.isReadable(file));
                        state.add(String.valueOf(about.fileKey()));
                    } catch (IOException e) {
                        state.add(e.toString());
                    }
                });
        return state;
    }
}
