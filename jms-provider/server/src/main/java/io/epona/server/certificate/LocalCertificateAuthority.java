package io.epona.server.certificate;

import io.epona.broker.users.FileEditLock;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A private certificate authority, stored in a directory: {@code authority.p12} holds the signing key, and {@code
 * authority.pem} the CA certificate. Each issued PEM file contains the certificate, the CA certificate and the private
 * key. Files that contain keys are readable only by their owner.
 */
public final class LocalCertificateAuthority {
    /** The CA's key alias and base file name. */
    static final String NAME = "authority";

    /** The names by which a client reaches a broker on its own machine. */
    public static final List<String> LOOPBACK_NAMES = List.of("localhost", "127.0.0.1", "::1");

    private static final String ISSUED = "issued";
    private static final String OWNER_ONLY = "rw-------";
    private static final String READABLE = "rw-r--r--";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});
    private static final int AUTHORITY_DAYS = 3_650;

    /**
     * The JDK signs and verifies several times as fast with P-256 as with its default, P-384. Users get the default,
     * because GnuTLS, and so many a {@code curl}, cannot read the JDK's P-256 keys.
     */
    private static final String CURVE = "secp256r1";

    private final Path directory;
    private final Path store;

    private LocalCertificateAuthority(Path directory) {
        this.directory = directory;
        store = directory.resolve(NAME + ".p12");
    }

    /** Opens the CA in a directory, and creates the directory and a test CA if they are missing. */
    static LocalCertificateAuthority in(Path directory)
            throws IOException, InterruptedException, GeneralSecurityException {
        return in(directory, "CN=Epona test authority");
    }

    /** Opens the CA in a directory, and creates the directory and a CA with this subject if they are missing. */
    public static LocalCertificateAuthority in(Path directory, String subject)
            throws IOException, InterruptedException, GeneralSecurityException {
        LocalCertificateAuthority authority = new LocalCertificateAuthority(Files.createDirectories(directory));
        // Two commands that both created a CA would leave certificates that the surviving one has not signed.
        FileEditLock lock = FileEditLock.acquire(authority.store);
        try (lock) {
            if (!FileStatus.exists(authority.store)) {
                authority.withTemporaryStore(draft -> {
                    String[] options = {"-ext", "bc:c=ca:true", "-ext", "ku:c=keyCertSign", "-groupname", CURVE};
                    KeytoolRunner.generateKeyPair(draft, NAME, subject, AUTHORITY_DAYS, options);
                    return install(draft, authority.store, OWNER_ONLY);
                });
            }
        }
        byte[] certificate = open(authority.store).getCertificate(NAME).getEncoded();
        authority.write(NAME, pem("CERTIFICATE", certificate), READABLE);
        return authority;
    }

    /** Returns the file of the CA certificate. */
    public Path certificate() {
        return directory.resolve(NAME + ".pem");
    }

    /**
     * Issues a certificate for one or more host names or addresses. It also allows client authentication, which cluster
     * nodes need.
     */
    public Path issueToHost(String file, Collection<String> names, int days)
            throws IOException, InterruptedException, GeneralSecurityException {
        String alternatives = names.stream()
                .map(name -> (name.matches("[\\d.]+|.*:.*") ? "ip:" : "dns:") + name)
                .collect(Collectors.joining(","));
        String subject = "CN=" + names.iterator().next();
        return issue(
                file,
                subject,
                days,
                "-ext",
                "san=" + alternatives,
                "-ext",
                "eku=serverAuth,clientAuth",
                "-groupname",
                CURVE);
    }

    /** Issues a client certificate. */
    Path issueToUser(String name, int days) throws IOException, InterruptedException, GeneralSecurityException {
        return issue(name, "CN=" + name, days, "-ext", "eku=clientAuth");
    }

    /** @param options additional keytool options, such as extensions */
    Path issue(String file, String subject, int days, String... options)
            throws IOException, InterruptedException, GeneralSecurityException {
        List<String> signed = new ArrayList<>(List.of("-signer", NAME));
        signed.addAll(List.of(options));
        return withTemporaryStore(draft -> {
            Files.copy(store, draft);
            KeytoolRunner.generateKeyPair(draft, ISSUED, subject, days, signed.toArray(new String[0]));
            KeyStore keys = open(draft);
            StringBuilder text = new StringBuilder();
            for (Certificate each : keys.getCertificateChain(ISSUED)) {
                text.append(pem("CERTIFICATE", each.getEncoded()));
            }
            byte[] key =
                    keys.getKey(ISSUED, KeytoolRunner.PASSWORD.toCharArray()).getEncoded();
            return write(file, text + pem("PRIVATE KEY", key), OWNER_ONLY);
        });
    }

    private interface KeyStoreOperation {
        Path on(Path draft) throws IOException, InterruptedException, GeneralSecurityException;
    }

    /** Runs an operation on a private temporary key store, which is deleted afterwards. */
    private Path withTemporaryStore(KeyStoreOperation work)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path own = Files.createTempDirectory(directory, "draft");
        Path draft = own.resolve("draft.p12");
        try {
            return work.on(draft);
        } finally {
            Files.deleteIfExists(draft);
            Files.delete(own);
        }
    }

    private static KeyStore open(Path file) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            keys.load(in, KeytoolRunner.PASSWORD.toCharArray());
        } catch (IOException e) {
            throw FileErrors.of("read", file, e);
        }
        return keys;
    }

    static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + LINES.encodeToString(content) + "\n-----END " + type + "-----\n";
    }

    private Path write(String name, String text, String permissions) throws IOException {
        Path draft = Files.createTempFile(directory, name, ".new");
        FileErrors.naming("write", draft, () -> Files.writeString(draft, text, StandardCharsets.US_ASCII));
        return install(draft, directory.resolve(name + ".pem"), permissions);
    }

    /** Replaces the file atomically, so that a running broker never reads a partial one. */
    private static Path install(Path draft, Path file, String permissions) throws IOException {
        if (draft.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
        }
        new DurableFileOperations().replace(draft, file);
        return file;
    }
}
