package io.epona.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads key stores, and the certificates of PEM files. */
final class KeyStoreLoader {
    /** The first byte of a key store: a DER sequence, or the JKS magic number. */
    private static final byte SEQUENCE = 0x30;

    private static final byte JKS = (byte) 0xFE;

    private KeyStoreLoader() {}

    /** Opens a store. */
    static KeyStore open(Path file, byte[] content, char[] password) throws TlsException, GeneralSecurityException {
        if (content.length == 0 || content[0] != SEQUENCE && content[0] != JKS) {
            throw new TlsException(file, "neither PEM nor a PKCS #12 store");
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(content), password);
        } catch (IOException e) {
            boolean isLocked = e.getCause() instanceof UnrecoverableKeyException;
            String reason = password == null ? "store needs a password file" : "password wrong";
            throw new TlsException(file, isLocked ? reason : "not a PKCS #12 store: " + e.getMessage(), e);
        }
        return store;
    }

    /** The certificates among the blocks of a PEM file. */
    static List<X509Certificate> certificates(List<PemBlock> blocks) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : blocks) {
            if (block.isCertificate()) {
                certificates.add(
                        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.content())));
            }
        }
        return certificates;
    }
}
