package io.epona.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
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
    private static final byte SEQUENCE = 0x30;
    private static final short JKS_MAGIC = (short) 0xFEED;

    private KeyStoreLoader() {}

    /** Whether a file begins as JKS does, or as an ASN.1 sequence. A text may begin with the same byte, a "0". */
    static boolean isStore(byte[] content) {
        if (content.length < Short.BYTES) {
            return false;
        }
        boolean hasLength = content[1] < 0 || content[1] == content.length - Short.BYTES;
        return content[0] == SEQUENCE && hasLength || ByteBuffer.wrap(content).getShort() == JKS_MAGIC;
    }

    /** Opens a store. */
    static KeyStore open(Path file, byte[] content, char[] password) throws TlsException, GeneralSecurityException {
        if (!isStore(content)) {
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
