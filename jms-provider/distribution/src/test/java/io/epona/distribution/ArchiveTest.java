package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.server.config.ServerConfiguration;
import io.epona.testing.Full;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unpacks the archive and uses it, with nothing but Java, from a directory that has a space in its name. */
@Full
class ArchiveTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^):#]+)(#[^)]*)?\\)");

    @TempDir
    private static Path directory;

    private static Path home;
    /** A symbolic link to the launcher, which itself goes through another. */
    private static String epona;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void unpack() throws IOException, InterruptedException {
        Path installed = Files.createDirectories(directory.resolve("with a space"));
        ShellCommand.run(installed, "tar", "xzf", System.getProperty("epona.archive"));
        try (Stream<Path> files = Files.list(installed)) {
            home = files.filter(Files::isDirectory).findFirst().orElseThrow();
        }
        Path inner = Files.createSymbolicLink(installed.resolve("current"), home.getFileName());
        Path bin = Files.createSymbolicLink(directory.resolve("commands"), inner.resolve("bin"));
        epona = Files.createSymbolicLink(directory.resolve("epona"), bin.resolve("epona"))
                .toString();
        ShellCommand.run(directory, epona, "--fill-cache");
    }

    @Test
    void shouldStartWithItsAotCacheAndSayNothingOfATruncatedOne() throws IOException, InterruptedException {
        String script = """
                cd "$1/cache" && cache=$(echo *.aot) && cp "$cache" whole
                trap 'mv -f whole "$cache"' EXIT
                EPONA_CLI_JAVA_OPTS=-Xlog:class+load "$0" run --print-config | grep -c 'EponaCli source: shared'
                head -c 30000000 whole >part && mv -f part "$cache"
                "$0" run --version 2>&1""";

        assertLinesMatch(
                List.of("1", "Epona .* on Java .*"),
                ShellCommand.run(scratch, "sh", "-ec", script, epona, home.toString()));
    }

    @Test
    void shouldHaveTheMessagesStillAfterAStopAndAStart() throws IOException, InterruptedException {
        try (ShellCommand broker = startBroker()) {
            String url = broker.awaitReady();
            Path orders = Files.writeString(scratch.resolve("orders.txt"), "two horses\n");
            ShellCommand.run(scratch, epona, "send", "queue://orders", "--file", orders.toString(), "--url", url);

            assertEquals(0, broker.terminate());
            assertEquals("Epona stopped", broker.out().get(1));
        }
        try (ShellCommand broker = startBroker()) {
            String url = broker.awaitReady();

            assertEquals(
                    List.of("two horses"), ShellCommand.run(scratch, epona, "receive", "queue://orders", "--url", url));
        }
    }

    @Test
    void shouldAnnounceItsGatewaysAndServeThem() throws IOException, InterruptedException {
        try (ShellCommand broker = ShellCommand.start(
                scratch, Map.of(), epona, "run", "--memory", "--port=0", "--amqp-port=0", "--stomp-port=0")) {
            broker.awaitReady();

            Matcher ports = Pattern.compile(", AMQP on port (\\d+), STOMP on port (\\d+), ")
                    .matcher(broker.out().getFirst());
            assertTrue(ports.find(), broker.out()::toString);
            assertResponds(ports.group(1), "AMQP\3\1\0\0", "AMQP");
            assertResponds(ports.group(2), "CONNECT\naccept-version:1.2\nhost:localhost\n\n\0", "CONNECTED");
            assertEquals(0, broker.terminate());
        }
    }

    private static void assertResponds(String port, String request, String start) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertEquals(start, new String(socket.getInputStream().readNBytes(start.length()), StandardCharsets.UTF_8));
        }
    }

    @Test
    void shouldRunAJms2ProgramWithTheJavaxDirectoryAlone() throws IOException, InterruptedException {
        Path program = Files.writeString(scratch.resolve("Send.java"), """
                class Send {
                    public static void main(String[] url) {
                        try (javax.jms.JMSContext context = new io.epona.jms.EponaConnectionFactory(url[0]).createContext()) {
                            context.createProducer().send(context.createQueue("orders"), "a cart");
                        }
                    }
                }
                """);
        String java = Jdk.tool("java");
        try (ShellCommand broker = startBroker()) {
            String url = broker.awaitReady();

            ShellCommand.run(scratch, java, "-cp", home + "/javax/lib/*", program.toString(), url);

            assertEquals(
                    List.of("a cart"), ShellCommand.run(scratch, epona, "receive", "queue://orders", "--url", url));
        }
    }

    private ShellCommand startBroker() throws IOException {
        Path settings = home.resolve("conf/epona.properties");
        return ShellCommand.start(scratch, Map.of(), epona, "run", "--port", "0", "--config", settings.toString());
    }

    @Test
    void shouldHandOptionsToTheJvm() throws IOException, InterruptedException {
        Map<String, String> variables =
                Map.of("EPONA_JAVA_OPTS", "\"-Dslf4j.internal.verbosity=ERROR -showversion\" # as in an env file\r");
        try (ShellCommand version = ShellCommand.start(scratch, variables, epona, "--version")) {
            assertEquals(0, version.exitCode());
            assertTrue(version.err().toString().contains("version \""), () -> "stderr=" + version.err());
        }
    }

    /** As in a container: one environment for the broker and the commands, and no locale. */
    @Test
    void shouldRunBrokerAndCommandsInOneEnvironment() throws IOException, InterruptedException {
        String jmx = " -Dcom.sun.management.jmxremote.";
        int port = Ports.next();
        Map<String, String> variables = Map.of(
                "LC_ALL", "C",
                "EPONA_PORT", "0",
                "EPONA_DATA", "from-environment",
                "EPONA_JAVA_OPTS",
                        jmx + "host=127.0.0.1" + jmx + "port=" + port + jmx + "ssl=false" + jmx + "authenticate=false");
        try (ShellCommand broker = ShellCommand.start(scratch, variables, epona, "run")) {
            String url = broker.awaitReady();
            // The shell builds the name, so that the test does not depend on its own locale.
            String script = "\"$0\" send \"queue://K$(printf '\\303\\266')ln\" --count 1 --url $1"
                    + " && \"$0\" destinations list --url $1 && \"$0\" run --print-config";

            try (ShellCommand commands = ShellCommand.start(scratch, variables, "sh", "-c", script, epona, url)) {
                assertEquals(0, commands.exitCode(), () -> "stderr=" + commands.err());
                assertTrue(commands.out().toString().contains("K\u00f6ln"), commands.out()::toString);
            }
            assertTrue(Files.isDirectory(scratch.resolve("from-environment/journal")));
        }
    }

    @Test
    void shouldExitWithOneWhenOutOfMemory() throws IOException, InterruptedException {
        Map<String, String> variables = Map.of("EPONA_JAVA_OPTS", "-XX:MaxMetaspaceSize=2m -Xshare:off");
        try (ShellCommand broker = ShellCommand.start(scratch, variables, epona, "run", "--port", "0", "--memory")) {
            assertEquals(1, broker.exitCode());
            assertTrue(Files.readString(scratch.resolve("epona-crash.log"), StandardCharsets.ISO_8859_1)
                    .contains("OutOfMemory"));
        }
    }

    @Test
    void shouldExitWithThreeForContradictorySettings() throws IOException, InterruptedException {
        try (ShellCommand broker =
                ShellCommand.start(scratch, Map.of("EPONA_TLS_PORT", "0"), epona, "run", "--port", "0")) {
            assertEquals(3, broker.exitCode());
            assertTrue(broker.err().toString().contains("tls.certificate is missing"), broker.err()::toString);
        }
    }

    @Test
    void shouldSurviveAReloadSignalInTheLauncher() throws IOException, InterruptedException {
        assertEquals(List.of("started"), signalTheLauncher("HUP"));
    }

    @Test
    void shouldStopWithSuccessInTheLauncher() throws IOException, InterruptedException {
        assertEquals(List.of(), signalTheLauncher("TERM"));
    }

    /**
     * A stand-in for Java sends the signal when the launcher asks for its version. Returns the output of a successful
     * run.
     */
    private List<String> signalTheLauncher(String signal) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(scratch.resolve("jdk/bin"));
        Path java = Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                case $* in
                    -version) kill -$SIGNAL $LAUNCHER; echo 'openjdk version "25.0.2"' >&2 ;;
                    *EponaCli*) echo started ;;
                    *) exit 1 ;;
                esac
                """);
        assertTrue(java.toFile().setExecutable(true));
        Map<String, String> variables = Map.of("JAVA_HOME", bin.getParent().toString(), "SIGNAL", signal);
        try (ShellCommand launcher =
                ShellCommand.start(scratch, variables, "sh", "-c", "LAUNCHER=$$ exec \"$0\" run", epona)) {
            assertEquals(0, launcher.exitCode(), () -> "stderr=" + launcher.err());
            return launcher.out();
        }
    }

    @Test
    void shouldSayInALineThatThereIsNoJava() throws IOException, InterruptedException {
        assertRefused("found none", tools());
    }

    @Test
    void shouldSayInALineThatJavaIsTooOld() throws IOException, InterruptedException {
        Path old = Files.createDirectories(scratch.resolve("old/bin"));
        Path java = Files.writeString(old.resolve("java"), "#!/bin/sh\necho 'openjdk version \"24.0.2\"' >&2\n");
        assertTrue(java.toFile().setExecutable(true));

        assertRefused("found Java 24 in " + old.getParent(), old + File.pathSeparator + tools());
    }

    /** A directory for the path that has what every system has, and no Java. */
    private Path tools() throws IOException {
        Path tools = Files.createDirectory(scratch.resolve("tools"));
        for (String name : List.of("dirname", "readlink", "sed")) {
            Path found = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                    .map(each -> Path.of(each, name))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow();
            Files.copy(found, tools.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
        return tools;
    }

    private void assertRefused(String reason, Object path) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of("PATH", path.toString(), "JAVA_HOME", "");
        try (ShellCommand refused = ShellCommand.start(scratch, variables, epona, "run")) {
            assertEquals(3, refused.exitCode());
            assertEquals(
                    List.of("epona: needs Java 25 or later (JAVA_HOME or java on the PATH): " + reason), refused.err());
        }
    }

    @Test
    void shouldStartANodeFromTheEnvironment() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            String members = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port - 10, port - 20);
            Map<String, String> variables =
                    Map.of("EPONA_CLUSTER_MEMBERS", members, "EPONA_CLUSTER_NODE", "0", "EPONA_PORT", "0");
            try (ShellCommand node = ShellCommand.start(scratch, variables, epona, "run")) {
                assertNotEquals(0, node.exitCode());
                assertTrue(
                        node.err().toString().contains("cannot listen for other nodes"), () -> "stderr=" + node.err());
            }
        }
    }

    /** As under cron or systemd, in a container, and over SSH from a machine with other locales. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM=dumb", "LANG=POSIX", "LANG=xx_XX.UTF-8", "LC_CTYPE=UTF-8", "LANG=C.UTF-8 LC_TIME=xx"})
    void shouldTakeNonAsciiTextWithoutAnInstalledLocale(String variables) throws Exception {
        String script = "env -i PATH=\"$PATH\" JAVA_HOME=\"$JAVA_HOME\" $1"
                + " \"$0\" run --print-config --data \"K$(printf '\\303\\266')ln\"";

        List<String> settings = ShellCommand.run(scratch, "sh", "-c", script, epona, variables);

        assertTrue(settings.toString().contains("K\u00f6ln"), settings::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartANodeWhoseSettingsWereSavedInUtf16(boolean isInVariable) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            String members = "cluster.members=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d\r\ncluster.node=0\r\n"
                    .formatted(port, port - 10, port - 20);
            Path settings = Files.writeString(
                    scratch.resolve("node.properties"), "\uFEFF" + members, StandardCharsets.UTF_16LE);
            try (ShellCommand node = isInVariable
                    ? ShellCommand.start(
                            scratch, Map.of("EPONA_CONFIG", "'" + settings + "'\r"), epona, "run", "--port", "0")
                    : ShellCommand.start(
                            scratch, Map.of(), epona, "run", "--port", "0", "--config", settings.toString())) {
                assertNotEquals(0, node.exitCode());
                assertTrue(
                        node.err().toString().contains("cannot listen for other nodes"), () -> "stderr=" + node.err());
            }
        }
    }

    @Test
    void shouldExplainSettingsThatAreAccepted() throws Exception {
        Path settings = home.resolve("conf/epona.properties");
        List<String> all = Files.readAllLines(settings).stream()
                .map(line -> line.replaceFirst("^#(?=[\\w.#]+=.)", ""))
                .toList();

        ServerConfiguration read = ServerConfiguration.read(Files.write(scratch.resolve("all.properties"), all));

        assertEquals(
                ServerConfiguration.defaults().lines(),
                ServerConfiguration.read(settings).lines());
        assertEquals(
                ServerConfiguration.defaults().destinations().policy("any"),
                read.destinations().policy("any"));
    }

    @Test
    void shouldHaveTheFilesThatItsFirstPageLinksTo() throws IOException {
        String page = Files.readString(home.resolve("README.md"));
        for (MatchResult link : LINK.matcher(page).results().toList()) {
            assertTrue(Files.exists(home.resolve(link.group(1))), link::group);
        }
    }

    @Test
    void shouldHaveTheLicenseAndNoticeOfTheRelocatedLibraries() throws IOException {
        Path texts = home.resolve("licenses/epona-shaded/META-INF");
        String notice = Files.readString(texts.resolve("NOTICE"));

        assertTrue(
                Pattern.compile("(?s)Netty 4\\.\\d.*Agrona \\d").matcher(notice).find(), notice);
        assertTrue(Files.readString(texts.resolve("LICENSE")).contains("Apache License"));
        assertTrue(Files.readString(home.resolve("licenses/README.txt")).contains("Netty"));
    }

    @Test
    void shouldHaveTheLicenseOfTheChartLibrary() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("licenses/uplot"))) {
            Path license = files.filter(Files::isRegularFile).findFirst().orElseThrow();

            assertTrue(Files.readString(license).contains("The MIT License"));
        }
        assertTrue(Files.readString(home.resolve("licenses/README.txt")).contains("uplot"));
    }

    @Test
    void shouldInstallIntoWildFlyFromWhereItWasUnpacked() throws IOException, InterruptedException {
        Path cli = Files.createDirectories(scratch.resolve("wildfly/bin")).resolve("jboss-cli.sh");
        assertTrue(Files.writeString(cli, "#!/bin/sh\n").toFile().setExecutable(true));
        Path configuration = Files.createDirectories(scratch.resolve("wildfly/standalone/configuration"));
        Files.createFile(configuration.resolve("standalone.xml"));

        ShellCommand.run(scratch, home.resolve("jakarta-ee/wildfly/install.sh").toString(), "wildfly");

        assertTrue(Files.exists(scratch.resolve("wildfly/standalone/deployments/epona.rar")));
        assertTrue(Files.exists(scratch.resolve("wildfly/modules/io/epona/wildfly/main/epona-wildfly.jar")));
    }

    @Test
    void shouldHaveWhatTheImageTakes() throws IOException {
        for (String line : Files.readAllLines(home.resolve("Containerfile"))) {
            String[] words = line.split(" ");
            assertTrue(!words[0].equals("COPY") || Files.exists(home.resolve(words[1])), line);
        }
    }

    /** Two builds of one commit are to be equal, whoever makes them, wherever and when. */
    @Test
    void shouldNotSayWhoMadeItAndWhen() throws IOException, InterruptedException {
        List<String> heads =
                ShellCommand.run(
                                scratch, "tar", "tvzf", System.getProperty("epona.archive"), "--utc", "--numeric-owner")
                        .stream()
                        .map(line -> line.replaceAll("^\\S+ (\\S+) +\\d+ (\\S+ \\S+) .*", "$1 $2"))
                        .distinct()
                        .toList();

        assertEquals(List.of("0/0 2026-11-21 00:00"), heads);
    }

    @Test
    void shouldWarnOfItsEditedSettingsUnlessTheyAreNamed() throws Exception {
        Path settings = home.resolve("conf/epona.properties");
        String shipped = Files.readString(settings);
        assertEquals(List.of(), configurationWarnings(Map.of()));
        try {
            Files.writeString(settings, shipped + "name=edited\n");

            assertLinesMatch(List.of(".* IGNORED.*/conf/epona.properties"), configurationWarnings(Map.of()));
            assertEquals(List.of(), configurationWarnings(Map.of("EPONA_CONFIG", settings.toString())));
        } finally {
            Files.writeString(settings, shipped);
        }
    }

    private List<String> configurationWarnings(Map<String, String> variables) throws Exception {
        try (ShellCommand command = ShellCommand.start(scratch, variables, epona, "run", "--print-config")) {
            assertEquals(0, command.exitCode());
            return command.err().stream()
                    .filter(line -> line.contains("epona.properties"))
                    .toList();
        }
    }
}
