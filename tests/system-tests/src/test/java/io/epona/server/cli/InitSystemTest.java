package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.shell.CliExitCode;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the brokers that {@code epona init} writes, and uses them as it says. */
class InitSystemTest {
    private static final long RECEIVE_MS = 30_000;

    @TempDir
    private Path directory;

    @Test
    @Extended
    void shouldWriteABrokerThatServesAnApplicationAndNobodyElse() throws Exception {
        Path setup = directory.resolve("Tom's broker & co");
        String uri = init(setup, "--port=" + Ports.nextRange(2));
        String settings = setup.resolve("epona.properties").toString();

        try (CliProcess broker = CliProcess.start("run", "--config", settings)) {
            broker.awaitReady();
            broker.awaitLog("configuration file is in effect: file=" + settings, 1);
            useAsApplication(factory(setup, uri));
            runAsAdministrator(setup, "destinations", "create", "queue://payroll");
            assertNoWarning(broker);

            try (JMSContext context = factory(setup, uri).createContext()) {
                Queue payroll = context.createQueue("payroll");
                assertThrows(
                        JMSSecurityRuntimeException.class,
                        () -> context.createProducer().send(payroll, "x"));
            }
            CliResult anonymous = CliResult.run("", "status", "--url", uri);
            assertTrue(anonymous.err().toString().contains("EPONA-6002"), anonymous::toString);
        }
        for (String secret : List.of(
                "admin.password",
                "app.password",
                "users.txt",
                "certificates/broker.pem",
                "certificates/authority.p12")) {
            assertEquals(
                    "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(setup.resolve(secret))));
        }
    }

    @Test
    @Full
    void shouldWriteNodesThatFormAClusterWhereverTheyAreMoved() throws Exception {
        Path setup = directory.resolve("cluster");
        String uri = init(setup, "--nodes=3", "--port=" + Ports.nextRange(30));

        try (CliProcess first = moveAndStart(setup, 0)) {
            first.awaitLog("node waits, since it has no data", 1);
            assertNoWarning(first);
            try (CliProcess second = moveAndStart(setup, 1);
                    CliProcess third = moveAndStart(setup, 2)) {
                second.awaitLog("term begins", 1);
                third.awaitLog("term begins", 1);
                useAsApplication(factory(setup, uri));
                runAsAdministrator(setup, "cluster", "status");
                String disks = runAsAdministrator(setup, "cluster", "status", "--disks");
                assertTrue(disks.matches("(?s).*free MiB +fsync ms(\\s+\\d +[\\d,]+ +\\S+){3}\\s*"), disks);
            }
        }
    }

    @Test
    @Extended
    void shouldLeaveADirectoryWithFilesAlone() throws IOException {
        Path settings = Files.writeString(directory.resolve("epona.properties"), "port=1");

        assertEquals(CliExitCode.FAILED, CliResult.exitCodeOf("init", directory.toString()));

        assertEquals("port=1", Files.readString(settings));
        assertEquals(1, directory.toFile().list().length);
    }

    @Test
    @Full
    void shouldLeaveNoFilesIfTheLastCertificateCannotBeIssued() {
        assertEquals(CliExitCode.FAILED, CliResult.exitCodeOf("init", directory.toString(), "--nodes=a,b,c..example"));

        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    /** Returns the URI that the command prints, with a timeout for a busy machine. */
    private static String init(Path setup, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("init", setup.toString()));
        arguments.addAll(List.of(options));
        CliResult init = CliResult.run("", arguments.toArray(String[]::new));
        assertEquals(new CliResult(CliExitCode.OK, init.out(), List.of()), init);
        assertFalse(init.toString().contains(password(setup)));
        return String.join(" ", init.out()).replaceAll(".* URI +(\\S+).*", "$1&connectTimeoutMs=60000");
    }

    private static String password(Path setup) throws IOException {
        return Files.readString(setup.resolve("app.password")).strip();
    }

    private static EponaConnectionFactory factory(Path setup, String uri) throws IOException {
        return new EponaConnectionFactory(uri, "app", password(setup));
    }

    private CliProcess moveAndStart(Path setup, int node) throws IOException {
        Path moved = Files.move(setup.resolve("node-" + node), directory.resolve("host" + node));
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.add("--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED");
        options.add("--add-opens=java.base/java.util.zip=ALL-UNNAMED");
        return CliProcess.startJvm(
                options, EponaCli.class.getName(), "run", "--config=" + moved.resolve("epona.properties"));
    }

    private static String runAsAdministrator(Path setup, String... arguments) throws Exception {
        String script = ". \"$0\" && EPONA_URL=\"$EPONA_URL&connectTimeoutMs=60000\" && exec \"$@\"";
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, setup + "/admin.env"));
        command.addAll(Jdk.javaCommand(QuickJvm.options(), EponaCli.class.getName(), List.of(arguments)));
        return CommandResult.run(new ProcessBuilder(command)).requireSuccess();
    }

    /** The disk of a test may be in memory, which does deserve a warning. */
    private static void assertNoWarning(CliProcess broker) {
        assertEquals(
                List.of(),
                broker.err().stream()
                        .filter(line -> line.matches(".* level=(warn|error) logger=(?!FsyncLatencyProbe).*"))
                        .toList());
    }

    private static void useAsApplication(EponaConnectionFactory factory) throws JMSException {
        try (JMSContext context = factory.createContext()) {
            context.setClientID("shop");
            for (Destination destination : List.of(context.createTemporaryQueue(), context.createTemporaryTopic())) {
                assertDelivers(context, destination, context.createConsumer(destination));
            }
            Topic news = context.createTopic("app.news");
            assertDelivers(context, news, context.createDurableConsumer(news, "own"));
            assertDelivers(context, news, context.createSharedDurableConsumer(context.createTopic("app.#"), "all"));
            context.unsubscribe("own");
            context.unsubscribe("all");
            context.createConsumer(context.createQueue("DLQ.app.orders")).close();
        }
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("app.orders");
            context.createProducer().send(orders, "an order");
            context.commit();
            assertTrue(context.createBrowser(orders).getEnumeration().hasMoreElements());
            JMSConsumer consumer = context.createConsumer(orders);
            assertNotNull(consumer.receive(RECEIVE_MS));
            context.rollback();
            assertTrue(consumer.receive(RECEIVE_MS).getJMSRedelivered());
            context.commit();
        }
    }

    private static void assertDelivers(JMSContext context, Destination destination, JMSConsumer consumer) {
        try (consumer) {
            context.createProducer().send(destination, "hello");
            assertEquals("hello", consumer.receiveBody(String.class, RECEIVE_MS));
        }
    }
}
