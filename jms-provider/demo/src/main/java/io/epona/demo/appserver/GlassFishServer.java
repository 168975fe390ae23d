package io.epona.demo.appserver;

import io.epona.demo.DirectoryTreeOperations;
import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs GlassFish or its derivative Payara, in a domain of its own on free ports. */
final class GlassFishServer implements ApplicationServer {
    private static final String DOMAIN = "domain1";
    private static final Pattern PORT = Pattern.compile("port=\"\\d{4}\"");
    private static final int PORT_COUNT = 12;
    private static final Pattern ADMIN = Pattern.compile("port=\"(\\d+)\" protocol=\"admin-listener\"");
    /** The server would add this on its first start, but with a broker that listens on all interfaces. */
    private static final String OWN_BROKER = "<jms-service type=\"EMBEDDED\" default-jms-host=\"default_JMS_host\">"
            + "<jms-host name=\"default_JMS_host\" host=\"127.0.0.1\" port=\"7676\"/></jms-service>";

    private static final String OWN_FACTORY =
            "<connector-connection-pool name=\"jms/__defaultConnectionFactory-Connection-Pool\""
                    + " resource-adapter-name=\"jmsra\" connection-definition-name=\"jakarta.jms.ConnectionFactory\"/>"
                    + "<connector-resource jndi-name=\"jms/__defaultConnectionFactory\" object-type=\"system-all-req\""
                    + " pool-name=\"jms/__defaultConnectionFactory-Connection-Pool\"/>";
    private static final String OWN_REFERENCE = "<resource-ref ref=\"jms/__defaultConnectionFactory\"/>";

    private final Path home;
    private final Path directory;
    private final int brokerPort;
    private final ApplicationServerProcess process;
    private final OrdersDatabase database;

    /** @param home where the archive was unpacked */
    GlassFishServer(Path home, Path directory, int brokerPort) throws IOException {
        this.home = home;
        this.directory = directory;
        this.brokerPort = brokerPort;
        process = new ApplicationServerProcess(directory);
        Path own = home.resolve("h2db").resolve("bin").resolve("h2.jar");
        database = new OrdersDatabase(
                Files.exists(own) ? own : OrdersDatabase.driverBeside(home),
                directory.resolve(DOMAIN).resolve("orders"));
    }

    @Override
    public void prepare(ApplicationServerDemoSettings settings) throws IOException, InterruptedException {
        Path domain = directory.resolve(DOMAIN);
        DirectoryTreeOperations.copy(
                home.resolve("glassfish").resolve("domains").resolve(DOMAIN), domain);
        Files.copy(database.driver(), domain.resolve("lib").resolve("h2.jar"));
        Path file = domain.resolve("config").resolve("domain.xml");
        String configuration = onLoopback(Files.readString(file), Ports.nextRange(PORT_COUNT));
        Files.writeString(file, configuration);
        Files.copy(settings.adapter(), directory.resolve("epona.rar"));
        Files.copy(settings.application(), directory.resolve("orders.jar"));
        Path commands = directory.resolve("commands");
        Files.writeString(
                commands, Files.readString(settings.configuration()).replace("7667", Integer.toString(brokerPort)));

        process.start(
                command("", "start-domain", "--verbose", "--domaindir", ".", DOMAIN), GlassFishServer::hasStarted);
        Matcher port = ADMIN.matcher(configuration);
        if (!port.find()) {
            throw new IOException("domain has no port for its administration: file=" + file);
        }
        ApplicationServerProcess.run(command("", "--port", port.group(1), "multimode", "--file", "commands"));
        ApplicationServerProcess.run(command("", "stop-domain", "--domaindir", ".", DOMAIN));
    }

    private static String onLoopback(String domain, int firstPort) {
        int[] nextPort = {firstPort};
        String complete = domain.replaceFirst("</resources>", OWN_FACTORY + "</resources>")
                .replaceFirst("<resource-ref", OWN_REFERENCE + "<resource-ref")
                .replaceFirst("<transaction-service", OWN_BROKER + "<transaction-service")
                .replace(
                        "<hazelcast-config-specific-configuration>",
                        "<hazelcast-config-specific-configuration enabled=\"false\">")
                .replace("<network-listener port", "<network-listener address=\"127.0.0.1\" port")
                .replace("0.0.0.0", "127.0.0.1");
        return PORT.matcher(complete).replaceAll(port -> "port=\"" + nextPort[0]++ + "\"");
    }

    private static boolean hasStarted(String line) {
        return line.contains("startup time");
    }

    private ProcessBuilder command(String options, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of(home.resolve("bin").resolve("asadmin").toString()), Stream.of(arguments))
                        .toList());
        builder.directory(directory.toFile());
        // It would leave files in the user's home, and among all that is temporary.
        String own = "-Duser.home=" + directory + " -Djava.io.tmpdir=" + directory + " " + OrdersDatabase.LOOPBACK + " "
                + options;
        builder.environment()
                .putAll(Map.of("AS_JAVA", ApplicationServer.javaHome(), "JAVA_TOOL_OPTIONS", own, "TERM", "dumb"));
        return builder;
    }

    @Override
    public void add(Path archive) throws IOException {
        Files.copy(archive, directory.resolve(archive.getFileName()));
    }

    @Override
    public void start(String brokerUri, List<String> options) throws IOException, InterruptedException {
        process.start(
                command(String.join(" ", options), "start-domain", "--verbose", "--domaindir", ".", DOMAIN),
                GlassFishServer::hasStarted);
    }

    /** It recovers in-doubt transactions only at startup, and H2 completes only one each time. */
    @Override
    public boolean recoversDatabase() {
        return false;
    }

    @Override
    public ApplicationServerProcess process() {
        return process;
    }

    @Override
    public OrdersDatabase database() {
        return database;
    }
}
