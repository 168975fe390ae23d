package io.epona.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** OpenLDAP's server as Debian installs it, on loopback, with a port for LDAPS and one for StartTLS. */
final class Slapd implements AutoCloseable {
    static final String PEOPLE = "ou=people,dc=test";
    static final String GROUPS = "ou=groups,dc=test";
    static final String SERVICE = "cn=epona,dc=test";

    private static final Path PROGRAM = Path.of("/usr/sbin/slapd");

    /**
     * Like Active Directory, it takes a bind without a password for an anonymous one. Only the service account may
     * read.
     */
    private static final String CONFIGURATION = """
            include /etc/ldap/schema/core.schema
            include /etc/ldap/schema/cosine.schema
            modulepath /usr/lib/ldap
            moduleload back_mdb
            moduleload ppolicy
            allow bind_anon_dn
            %s
            database mdb
            suffix dc=test
            directory "%s"
            dbnosync
            maxsize 100000000
            access to attrs=userPassword by * auth
            access to * by dn.exact=cn=epona,dc=test read by * none
            %s
            """;

    private static final String ENTRIES = """
            dn: dc=test
            objectClass: domain

            dn: cn=epona,dc=test
            objectClass: person
            sn: epona
            userPassword: service-secret

            dn: ou=people,dc=test
            objectClass: organizationalUnit

            dn: ou=groups,dc=test
            objectClass: organizationalUnit

            dn: cn=shop,ou=groups,dc=test
            objectClass: groupOfNames
            member: cn=Alice (Sales)\\, *$1,ou=people,dc=test

            dn: cn=admin,ou=groups,dc=test
            objectClass: groupOfNames
            member: cn=Alice (Sales)\\, *$1,ou=people,dc=test

            dn: cn=Broker Operators,ou=groups,dc=test
            objectClass: groupOfNames
            member: cn=Bob,ou=people,dc=test
            """
            + person("Alice (Sales)\\, *$1", "alice", "active")
            + person("Bob", "bob", "active")
            + person("Carol", "carol", "left")
            + person("Twin 1", "twin", "active")
            + person("Twin 2", "twin", "active");

    private final int ldapsPort = Ports.next();
    private final int ldapPort = Ports.next();
    private final Path directory;
    private ChildProcess process;

    /**
     * Starts a server. The password of each person is their name and {@code -secret}.
     *
     * @param certificate with its key; null for a server without TLS
     * @param moreEntries in LDIF
     */
    Slapd(Path directory, Path certificate, String moreEntries) throws Exception {
        this(directory, certificate, moreEntries, "");
    }

    /** @param directives for the database, as in {@code slapd.conf} */
    Slapd(Path directory, Path certificate, String moreEntries, String directives) throws Exception {
        this.directory = Files.createDirectories(directory);
        String tls = certificate == null
                ? ""
                : "TLSCertificateFile \"%s\"%nTLSCertificateKeyFile \"%s\""
                        .formatted(certificate, writeKey(certificate));
        Files.writeString(directory.resolve("slapd.conf"), CONFIGURATION.formatted(tls, directory, directives));
        Files.writeString(directory.resolve("entries.ldif"), ENTRIES + "\n" + moreEntries);
        assertEquals(
                0,
                run("-T", "add", "-q", "-f", "slapd.conf", "-l", "entries.ldif")
                        .awaitExit(60_000)
                        .orElse(-1),
                this::output);
        start(certificate != null);
    }

    static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /** GnuTLS cannot read the JDK's P-256 keys, which lack the public point, so this writes the form of RFC 5915. */
    private Path writeKey(Path certificate) throws Exception {
        String pem = Files.readString(certificate);
        byte[] key = Base64.getMimeDecoder().decode(pem.split("-----(BEGIN|END) PRIVATE KEY-----")[1]);
        byte[] point = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .getPublicKey()
                .getEncoded();
        HexFormat hex = HexFormat.of();
        byte[] der = hex.parseHex("30770201010420" + hex.formatHex(key, key.length - 32, key.length)
                + "a00a06082a8648ce3d030107a144034200" + hex.formatHex(point, point.length - 65, point.length));
        return Files.writeString(
                directory.resolve("key.pem"),
                "-----BEGIN EC PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(der)
                        + "\n-----END EC PRIVATE KEY-----\n");
    }

    static String person(String commonName, String user, String status) {
        return """

                dn: cn=%s,ou=people,dc=test
                objectClass: person
                objectClass: uidObject
                sn: %s
                uid: %2$s
                description: %s
                userPassword: %2$s-secret
                """.formatted(commonName, user, status);
    }

    private ChildProcess run(String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(PROGRAM.toString());
        builder.command().addAll(List.of(arguments));
        return ChildProcess.start(builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile()));
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    void start(boolean hasTls) throws IOException {
        String urls = "ldap://127.0.0.1:" + ldapPort + (hasTls ? " ldaps://127.0.0.1:" + ldapsPort : "");
        process = run("-f", "slapd.conf", "-d", "none", "-h", urls);
        DirectoryBroker.await(() -> isListening(ldapPort) && (!hasTls || isListening(ldapsPort)), "slapd listens");
    }

    private boolean isListening(int port) {
        assertTrue(process.isAlive(), this::output);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    String ldapsUrl() {
        return "ldaps://localhost:" + ldapsPort;
    }

    String startTlsUrl() {
        return "ldap://localhost:" + ldapPort;
    }

    @Override
    public void close() {
        process.close();
    }
}
