package io.epona.server.setup;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.logging.FileErrors;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.server.certificate.LocalCertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the files of a {@link SetupPlan} into an empty directory. Single use. */
final class SetupWriter {
    static final String SETTINGS = "epona.properties";
    /** The name of the administrator, and of its role. */
    static final String ADMIN = "admin";
    /** The name of the application's user, and of its role. */
    static final String APPLICATION = "app";
    /** Apple's systems reject a server certificate that is valid for longer. */
    static final int CERTIFICATE_DAYS = 825;

    private static final String CERTIFICATES = "certificates";
    private static final String AUTHORITY = "authority.pem";
    private static final int PASSWORD_BYTES = 16;

    private final SetupPlan plan;
    private final Path root;
    /** The files and directories to delete after a failure, newest first. */
    private final Deque<Path> created = new ArrayDeque<>();

    /** @param root an absolute path */
    SetupWriter(SetupPlan plan, Path root) {
        this.plan = plan;
        this.root = root;
    }

    String uri() {
        return plan.uri(root.resolve(CERTIFICATES).resolve(AUTHORITY));
    }

    /** Blocks for about a second per node. A failure leaves the directory empty, so the command can be repeated. */
    void write() throws IOException, InterruptedException, GeneralSecurityException {
        Files.createDirectories(root, PrivateFileModes.ofDirectory(root));
        // Of two concurrent commands, the second fails here.
        Path certificates = createDirectory(root.resolve(CERTIFICATES));
        try {
            LocalCertificateAuthority authority =
                    LocalCertificateAuthority.in(certificates, "CN=Epona private authority");
            List<User> users = List.of(writeLogin(ADMIN), writeLogin(APPLICATION));
            for (SetupPlan.Node node : plan.nodes()) {
                writeNode(node, authority, users);
            }
            created.clear();
        } finally {
            deleteCreated();
        }
    }

    private User writeLogin(String name) throws IOException {
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        Path passwordFile = root.resolve(name + ".password");
        writeFile(passwordFile, password + "\n", PrivateFileModes.ofSecret(root));
        writeFile(root.resolve(name + ".env"), SetupTemplates.environment(uri(), name, passwordFile));
        return new User(name, ScramVerifier.of(password.toCharArray(), ScramVerifier.DEFAULT_ITERATIONS), Set.of(name));
    }

    private void writeNode(SetupPlan.Node node, LocalCertificateAuthority authority, List<User> users)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path directory = plan.directoryOf(node, root);
        Path certificate = authority.issueToHost("broker", plan.certificateNames(node), CERTIFICATE_DAYS);
        if (plan.isCluster()) {
            // A node gets neither the key of the CA nor a password.
            Path own = createDirectory(createDirectory(directory).resolve(CERTIFICATES));
            Files.move(certificate, own.resolve(certificate.getFileName()));
            writeFile(own.resolve(AUTHORITY), Files.readString(authority.certificate()));
        }
        writeFile(directory.resolve("users.txt"), UsersFile.text(users), PrivateFileModes.ofSecret(root));
        writeFile(directory.resolve("rights.txt"), SetupTemplates.RIGHTS);
        writeFile(directory.resolve(SETTINGS), SetupTemplates.settings(plan, node));
    }

    private Path createDirectory(Path directory) throws IOException {
        created.push(Files.createDirectory(directory, PrivateFileModes.ofDirectory(directory)));
        return directory;
    }

    private void writeFile(Path file, String text) throws IOException {
        writeFile(file, text, PrivateFileModes.ofFile(file));
    }

    private void writeFile(Path file, String text, FileAttribute<?>[] mode) throws IOException {
        created.push(Files.createFile(file, mode));
        FileErrors.naming("write", file, () -> Files.writeString(file, text, StandardOpenOption.SYNC));
    }

    private void deleteCreated() throws IOException {
        for (Path top : created) {
            try (Stream<Path> tree = Files.walk(top)) {
                for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
