package io.epona.protocol.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.security.auth.x500.X500Principal;

/**
 * This side's private key and certificate chain.
 *
 * @param chain the key's certificate, followed by its issuers as far as they are known
 */
record TlsKeyMaterial(PrivateKey key, List<X509Certificate> chain) {
    private static final char[] IN_MEMORY = {};

    /** Reads the key and chain, and checks the certificate's validity period. */
    static TlsKeyMaterial read(TlsFiles files) throws TlsException {
        Path file = files.certificate();
        try {
            byte[] content = TlsFiles.read(file);
            List<PemBlock> blocks = PemBlock.all(file, content);
            TlsKeyMaterial identity = blocks.isEmpty()
                    ? inStore(file, KeyStoreLoader.open(file, content, files.password()), files)
                    : inPem(KeyStoreLoader.certificates(blocks), files.key() == null ? blocks : keyFile(files), files);
            identity.certificate().checkValidity();
            return identity;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsException(file, ExplainingCertificateVerifier.explained(e), e);
        }
    }

    private static TlsKeyMaterial inStore(Path file, KeyStore store, TlsFiles files)
            throws TlsException, GeneralSecurityException {
        if (files.key() != null) {
            throw new TlsException(file, "a key store contains its key, do not set a key file: key=" + files.key());
        }
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                Certificate[] chain = store.getCertificateChain(alias);
                if (chain == null) {
                    // Opened without a password, a store shows only what is not encrypted.
                    throw new TlsException(file, "store needs a password file");
                }
                return new TlsKeyMaterial(
                        (PrivateKey) store.getKey(alias, files.password()),
                        Arrays.stream(chain).map(X509Certificate.class::cast).toList());
            }
        }
        throw new TlsException(file, "no private key in the store");
    }

    private static List<PemBlock> keyFile(TlsFiles files) throws TlsException {
        try {
            return PemBlock.all(files.key(), TlsFiles.read(files.key()));
        } catch (IllegalArgumentException e) {
            throw new TlsException(files.key(), e.getMessage(), e);
        }
    }

    private static TlsKeyMaterial inPem(List<X509Certificate> certificates, List<PemBlock> ofKey, TlsFiles files)
            throws TlsException, GeneralSecurityException {
        if (certificates.isEmpty()) {
            throw new TlsException(files.certificate(), "no certificate in it");
        }
        Path file = files.key() == null ? files.certificate() : files.key();
        Optional<PemBlock> found = ofKey.stream().filter(PemBlock::isPrivateKey).findFirst();
        if (found.isEmpty()) {
            throw new TlsException(file, "no private key in it");
        }
        PemBlock block = found.get().type().startsWith("ENCRYPTED") ? decrypt(file, found.get(), files) : found.get();
        for (X509Certificate certificate : certificates) {
            PrivateKey key = PemPrivateKeyParser.of(block, certificate.getPublicKey());
            if (key != null) {
                return new TlsKeyMaterial(key, chain(certificate, certificates));
            }
        }
        throw new TlsException(file, "key does not belong to the certificate: certificate=" + files.certificate());
    }

    private static PemBlock decrypt(Path file, PemBlock block, TlsFiles files) throws TlsException {
        char[] password = files.password();
        if (password == null) {
            throw new TlsException(file, "key is encrypted and needs a password file");
        }
        try {
            return PemPrivateKeyParser.decrypted(block, password);
        } catch (NoSuchAlgorithmException | IOException e) {
            throw new TlsException(
                    file,
                    "key is encrypted with an unsupported algorithm, convert it: openssl pkcs8 -topk8 -v2 aes256 -in OLD -out NEW",
                    e);
        } catch (IllegalArgumentException e) {
            throw new TlsException(file, e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new TlsException(file, "key cannot be decrypted, is the password right? cause=" + e.getMessage(), e);
        }
    }

    /** Orders the chain from the leaf to the root, whatever the order in the file. */
    private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> certificates) {
        List<X509Certificate> left = new ArrayList<>(certificates);
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            X500Principal issuer = last.getIssuerX500Principal();
            // A self-signed certificate ends the chain, even if it is also cross-signed.
            left.removeIf(each -> each.equals(last) || issuer.equals(last.getSubjectX500Principal()));
            next = left.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(issuer))
                    .findFirst();
        }
        return chain;
    }

    /** The earliest expiry in a chain. */
    static Instant validUntil(List<X509Certificate> chain) {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("epona", key, IN_MEMORY, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, IN_MEMORY);
        return factory.getKeyManagers();
    }
}
