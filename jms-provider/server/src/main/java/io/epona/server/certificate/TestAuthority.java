package io.epona.server.certificate;

import io.epona.journal.disk.DirectoryEntries;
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
 * An authority for tests in a directory: {@code authority.p12} issues certificates, {@code authority.pem} is what others
 * trust. Whatever it issues is a PEM file with the certificate, that of the authority, and the private key. Files with
 * keys are the owner's alone.
 */
final class TestAuthority {
    /** What it calls itself, and its files. */
    static final String NAME = "authority";

    private static final String ISSUED = "issued";
    private static final String OWNER_ONLY = "rw-------";
    private static final String READABLE = "rw-r--r--";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});
    private static final int AUTHORITY_DAYS = 3_650;

    private final Path directory;
    private final Path store;

    private TestAuthority(Path directory) {
        this.directory = directory;
        store = directory.resolve(NAME + ".p12");
    }

    /** The authority in a directory, both made if they are not there. */
    static TestAuthority in(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        TestAuthority authority = new TestAuthority(Files.createDirectories(directory));
        if (!Files.exists(authority.store)) {
            authority.draft(draft -> {
                String[] options = {"-ext", "bc:c=ca:true", "-ext", "ku:c=keyCertSign"};
                Keytool.makeKey(draft, NAME, "CN=Epona test authority", AUTHORITY_DAYS, options);
                return keep(draft, authority.store, OWNER_ONLY);
            });
        }
        byte[] certificate = open(authority.store).getCertificate(NAME).getEncoded();
        authority.write(NAME, pem("CERTIFICATE", certificate), READABLE);
        return authority;
    }

    /** What others trust. */
    Path certificate() {
        return directory.resolve(NAME + ".pem");
    }

    /** Issues a certificate for a host, by names and addresses, of one at least. The nodes of a cluster also use it as clients. */
    Path issueToHost(String file, Collection<String> names, int days)
            throws IOException, InterruptedException, GeneralSecurityException {
        String alternatives = names.stream()
                .map(name -> (name.matches("[\\d.]+|.*:.*") ? "ip:" : "dns:") + name)
                .collect(Collectors.joining(","));
        String subject = "CN=" + names.iterator().next();
        return issue(file, subject, days, "-ext", "san=" + alternatives, "-ext", "eku=serverAuth,clientAuth");
    }

    /** Issues a certificate for a user. */
    Path issueToUser(String name, int days) throws IOException, InterruptedException, GeneralSecurityException {
        return issue(name, "CN=" + name, days, "-ext", "eku=clientAuth");
    }

    /** @param options of keytool, for what else is to be in the certificate */
    Path issue(String file, String subject, int days, String... options)
            throws IOException, InterruptedException, GeneralSecurityException {
        List<String> signed = new ArrayList<>(List.of("-signer", NAME));
        signed.addAll(List.of(options));
        return draft(draft -> {
            Files.copy(store, draft);
            Keytool.makeKey(draft, ISSUED, subject, days, signed.toArray(new String[0]));
            KeyStore keys = open(draft);
            StringBuilder text = new StringBuilder();
            for (Certificate each : keys.getCertificateChain(ISSUED)) {
                text.append(pem("CERTIFICATE", each.getEncoded()));
            }
            byte[] key = keys.getKey(ISSUED, Keytool.PASSWORD.toCharArray()).getEncoded();
            return write(file, text + pem("PRIVATE KEY", key), OWNER_ONLY);
        });
    }

    private interface Work {
        Path on(Path draft) throws IOException, InterruptedException, GeneralSecurityException;
    }

    /** Works on a file that nobody else can read, and of which nothing stays. */
    private Path draft(Work work) throws IOException, InterruptedException, GeneralSecurityException {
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
            keys.load(in, Keytool.PASSWORD.toCharArray());
        }
        return keys;
    }

    static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + LINES.encodeToString(content) + "\n-----END " + type + "-----\n";
    }

    private Path write(String name, String text, String permissions) throws IOException {
        Path draft = Files.createTempFile(directory, name, ".new");
        Files.writeString(draft, text, StandardCharsets.US_ASCII);
        return keep(draft, directory.resolve(name + ".pem"), permissions);
    }

    /** A broker that runs reads the old file or the new one, and nothing between. */
    private static Path keep(Path draft, Path file, String permissions) throws IOException {
        if (draft.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
        }
        new DirectoryEntries().replace(draft, file);
        return file;
    }
}
