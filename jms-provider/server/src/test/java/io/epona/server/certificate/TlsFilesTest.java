package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys in the common formats, and the errors for invalid ones. */
@Extended
class TlsFilesTest {
    private static final String KEY = "-----BEGIN PRIVATE KEY-----";
    private static final char[] PASSWORD = KeytoolRunner.PASSWORD.toCharArray();

    @TempDir
    static Path directory;

    private static LocalCertificateAuthority authority;
    /** A certificate followed by its key. */
    private static String ec;

    private static String rsa;
    private static Path password;

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = LocalCertificateAuthority.in(directory);
        ec = Files.readString(authority.issue("ec", "CN=ec", 2, "-groupname", "secp256r1"));
        rsa = Files.readString(authority.issue("rsa", "CN=rsa", 2, "-keyalg", "RSA", "-keysize", "2048"));
        password = Files.writeString(
                directory.resolve("password"), KeytoolRunner.PASSWORD + "\nwhat follows is for people\n");
    }

    private static Path file(String name, String text) throws Exception {
        return Files.writeString(directory.resolve(name), text);
    }

    private static String certificates(String pem) {
        return pem.substring(0, pem.indexOf(KEY));
    }

    private static String key(String pem) {
        return pem.substring(pem.indexOf(KEY));
    }

    private static byte[] decoded(String pem) {
        return Base64.getMimeDecoder().decode(pem.replaceAll("-----.*?-----", ""));
    }

    private static void read(Path certificate, Path key, Path passwordFile) throws TlsException {
        new ServerTls(new TlsFiles(certificate, key, passwordFile, null), ClientCertificates.NONE).context();
    }

    private static void assertRefused(String reason, Path certificate, Path key, Path passwordFile) {
        TlsException e = assertThrows(TlsException.class, () -> read(certificate, key, passwordFile));
        assertTrue(e.getMessage().contains(reason), e::getMessage);
        assertEquals(1, e.getMessage().lines().count(), e::getMessage);
    }

    /** Extracts the traditional key format, which is the last of the three elements of PKCS #8. */
    private static byte[] older(byte[] pkcs8) {
        int position = content(pkcs8, 0);
        for (int i = 0; i < 2; i++) {
            position = content(pkcs8, position) + pkcs8[position + 1];
        }
        int start = content(pkcs8, position);
        return Arrays.copyOfRange(pkcs8, start, pkcs8.length);
    }

    /** Offset of the content of the DER element at this position. */
    private static int content(byte[] der, int position) {
        return position + 2 + (der[position + 1] < 0 ? der[position + 1] & 0x7F : 0);
    }

    private static String encrypted(String pem) throws Exception {
        String algorithm = "PBEWithSHA1AndDESede";
        SecretKey secret = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(PASSWORD));
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(Cipher.ENCRYPT_MODE, secret);
        byte[] hidden = cipher.doFinal(decoded(key(pem)));
        return LocalCertificateAuthority.pem(
                "ENCRYPTED PRIVATE KEY", new EncryptedPrivateKeyInfo(cipher.getParameters(), hidden).getEncoded());
    }

    @Test
    void shouldReadKeysInAllFormats() throws Exception {
        for (String pem : List.of(ec, rsa)) {
            Path chain = file("chain.pem", "subject: of somebody\n" + certificates(pem));
            read(file("both.pem", pem), null, null);
            read(chain, file("key.pem", key(pem).replace("\n", "\r\n")), null);
            read(chain, file("encrypted.pem", encrypted(pem)), password);
        }
        byte[] ofRsa = older(decoded(key(rsa)));
        read(
                file("chain.pem", certificates(rsa)),
                file("older.pem", LocalCertificateAuthority.pem("RSA PRIVATE KEY", ofRsa)),
                null);
        String parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
        byte[] ofEc = withPublicKey(older(decoded(key(ec))));
        read(
                file("chain.pem", certificates(ec)),
                file("older.pem", parameters + LocalCertificateAuthority.pem("EC PRIVATE KEY", ofEc)),
                null);
    }

    /** Returns the path of the encrypted key. */
    private static Path encryptWithOpenSsl(String options) throws Exception {
        Path encrypted = directory.resolve("openssl.pem");
        List<String> command = new ArrayList<>(List.of("openssl", "pkcs8", "-topk8", "-passout", "file:" + password));
        command.addAll(List.of("-in", file("key.pem", key(rsa)).toString(), "-out", encrypted.toString()));
        command.addAll(List.of(options.split(" ")));
        Process openssl;
        try {
            openssl = new ProcessBuilder(command).start();
        } catch (IOException _) {
            return Assumptions.abort("needs openssl");
        }
        assertEquals(0, openssl.waitFor());
        return encrypted;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-v2 des3", "-v2 aes256", "-v2 aes192 -v2prf hmacWithSHA1", "-v2 aes128 -v2prf hmacWithSHA512"})
    void shouldReadKeysAsOpenSslEncryptsThem(String options) throws Exception {
        Path chain = file("chain.pem", certificates(rsa));
        Path key = encryptWithOpenSsl(options);

        read(chain, key, password);
        assertRefused("is the password right?", chain, key, file("wrong", "wrong\n"));
        byte[] half = Arrays.copyOf(decoded(Files.readString(key)), 100);
        assertRefused(
                "truncated",
                chain,
                file("cut.pem", LocalCertificateAuthority.pem("ENCRYPTED PRIVATE KEY", half)),
                password);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-scrypt", "-v2 camellia256", "-v1 PBE-SHA1-2DES"})
    void shouldExplainHowToConvertAKeyWithAnotherEncryption(String options) throws Exception {
        assertRefused(
                "openssl pkcs8 -topk8", file("chain.pem", certificates(rsa)), encryptWithOpenSsl(options), password);
    }

    /** As PowerShell's {@code >} saves it. */
    @Test
    void shouldReadUtf16Files() throws Exception {
        Path wide = directory.resolve("wide.pem");
        Files.writeString(wide, "\uFEFF" + ec.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
        read(wide, null, null);

        // This mark begins with the same byte as a JKS store.
        read(Files.writeString(wide, "\uFEFF" + ec, StandardCharsets.UTF_16BE), null, null);
    }

    @Test
    void shouldReadPemThatBeginsWithTheFirstByteOfAStore() throws Exception {
        read(file("chain.pem", "0 s:CN=localhost\n" + ec), null, null);
    }

    @Test
    void shouldRejectOtherEncodings() throws Exception {
        Path file = directory.resolve("other.pem");

        assertRefused("without a byte order mark", Files.writeString(file, ec, StandardCharsets.UTF_16LE), null, null);
        assertRefused(
                "text is not UTF-8",
                Files.writeString(file, "f\u00fcr\n" + ec, StandardCharsets.ISO_8859_1),
                null,
                null);
    }

    /** As OpenSSL writes it: version, private key, public key. Only the certificate's public key has to be correct. */
    private static byte[] withPublicKey(byte[] ec) {
        int privateLength = 37;
        ByteBuffer all = ByteBuffer.allocate(2 + privateLength + 4 + 66);
        all.put(new byte[] {0x30, (byte) (all.capacity() - 2)}).put(ec, 2, privateLength);
        all.put(new byte[] {(byte) 0xA1, 0x44, 0x03, 0x42, 0x00, 0x04});
        return all.array();
    }

    @Test
    void shouldAcceptCertificatesInAnyOrder() throws Exception {
        String own = certificates(ec);
        int second = own.indexOf("-----BEGIN", 1);

        read(file("turned.pem", own.substring(second) + own.substring(0, second) + key(ec)), null, null);
    }

    private static Path storeWithoutKey() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        KeyStore ofAuthority =
                KeyStore.getInstance(directory.resolve("authority.p12").toFile(), PASSWORD);
        store.setCertificateEntry("one", ofAuthority.getCertificate(LocalCertificateAuthority.NAME));
        Path file = directory.resolve("trust.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD);
        }
        return file;
    }

    @Test
    void shouldReadKeyStores() throws Exception {
        Path store = directory.resolve("authority.p12");
        read(store, null, password);

        assertRefused("password wrong", store, null, file("wrong", "wrong\n"));
        assertRefused("password", store, null, null);
        assertRefused("no private key in the store", storeWithoutKey(), null, password);
        assertRefused("a key store contains its key", store, file("key.pem", key(ec)), password);
    }

    @Test
    void shouldDescribeAnInvalidFile() throws Exception {
        Path chain = file("chain.pem", certificates(ec));
        Path encrypted = file("encrypted.pem", encrypted(ec));

        assertRefused("cannot be read", directory.resolve("missing"), null, null);
        assertRefused("neither PEM nor a PKCS #12 store", file("text", "hello"), null, null);
        assertRefused("neither PEM nor a PKCS #12 store", file("empty", ""), null, null);
        assertRefused("no private key in it", chain, null, null);
        assertRefused("no certificate in it", file("only-key.pem", key(ec)), null, null);
        assertRefused("key does not belong to the certificate", chain, file("other.pem", key(rsa)), null);
        String another = key(Files.readString(authority.issue("another", "CN=another", 2)));
        assertRefused("key does not belong to the certificate", chain, file("other.pem", another), null);
        assertRefused("needs a password file", chain, encrypted, null);
        assertRefused("is the password right?", chain, encrypted, file("wrong", "wrong\n"));
        assertRefused("no password on its first line", chain, encrypted, file("empty", ""));
        String old = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n"
                + "-----END RSA PRIVATE KEY-----\n";
        assertRefused("openssl pkcs8 -topk8", chain, file("old.pem", old), null);
        assertRefused("file=" + directory, file("cut.pem", ec.replaceFirst("\n.{20}", "\n")), null, null);
    }

    @Test
    void shouldRejectAnExpiredCertificate() throws Exception {
        Path expired = authority.issue("expired", "CN=expired", 1, "-startdate", "-3d");

        assertRefused("certificate is not valid at this time", expired, null, null);
    }

    @Test
    void shouldRequireAClientCaWithClientCertificates() throws Exception {
        TlsFiles files = new TlsFiles(file("both.pem", ec), null, null, null);

        TlsException e =
                assertThrows(TlsException.class, () -> new ServerTls(files, ClientCertificates.REQUIRED).context());

        assertTrue(e.getMessage().endsWith("clientCertificates=required trust=null"), e::getMessage);
    }
}
