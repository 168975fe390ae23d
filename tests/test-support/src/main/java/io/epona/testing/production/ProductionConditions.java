package io.epona.testing.production;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users, permissions and sizes with which fixtures start a broker. The files are shared by all tests of a JVM, so a
 * test that changes users or rules writes its own. Thread-safe.
 *
 * <p>If a feature needs a permission that its {@link Login} lacks, add it here only if the manual names it for that
 * feature.
 */
public final class ProductionConditions {
    /** The {@code -Xmx} of a broker process, in MiB. */
    public static final int HEAP_MIB = 64;

    /** The heap budget of a broker in the test's JVM: what a process with {@link #HEAP_MIB} has. */
    public static final long HEAP_BUDGET = HEAP_MIB * 1024L * 1024 / 2;

    /** The JVM option of an application's process, as in the images that Spring Boot builds. */
    public static final String CLIENT_DIRECT_MEMORY = "-XX:MaxDirectMemorySize=10M";

    /** The size of a {@link SmallDisk}, for a broker with small segments. */
    public static final long DISK_SIZE = 64L * 1024 * 1024;

    private static final String PERMISSIONS = """
            allow  checker            receive,create          queue://CHECK.#
            deny   producer,consumer  all                     queue://CHECK.#
            allow  producer           send,create             queue://# topic://#
            allow  consumer           receive,create          queue://# topic://#
            allow  consumer           browse                  queue://#
            allow  consumer           receive,browse          queue://DLQ.temporary queue://EXPIRED.temporary

            allow  operator,backup    administer              broker
            allow  operator           administer,create       queue://# topic://#
            # For schedules.
            allow  operator           send                    queue://# topic://#
            # To read messages, and to create durable subscriptions.
            allow  operator,backup    browse                  queue://#
            allow  operator,backup    receive                 topic://#

            allow  supervisor         administer              broker
            allow  supervisor         administer,create       queue://# topic://#
            """;

    private static final Path USERS_FILE = SharedFiles.write(
            "users.txt", Stream.of(Login.values()).map(Login::usersFileLine).collect(Collectors.joining("\n")));
    private static final Path PERMISSIONS_FILE = SharedFiles.write("rights.txt", PERMISSIONS);
    private static final Path PASSWORD_FILE = SharedFiles.write("password.txt", Login.PASSWORD);

    private ProductionConditions() {}

    /** A users file with every {@link Login}. */
    public static Path usersFile() {
        return USERS_FILE;
    }

    public static Path permissionsFile() {
        return PERMISSIONS_FILE;
    }

    /** A file that contains {@link Login#PASSWORD}. */
    public static Path passwordFile() {
        return PASSWORD_FILE;
    }

    /** The lines of a broker's configuration that enable logins, permissions and TLS, also for its supervisor. */
    public static List<String> configLines() {
        return Stream.of(
                        "users=" + USERS_FILE,
                        "rights=" + PERMISSIONS_FILE,
                        "shards.user=" + Login.SUPERVISOR.user(),
                        "shards.passwordFile=" + PASSWORD_FILE,
                        "shards.tls.trust=" + LoopbackTls.trust(),
                        "tls.certificate=" + LoopbackTls.certificateAndKey())
                .map(line -> line.replace('\\', '/'))
                .toList();
    }
}
