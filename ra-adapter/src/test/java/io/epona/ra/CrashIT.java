package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.demo.appserver.OrderProcessingScenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery after a server crashes in a chosen phase of a two-phase commit. */
class CrashIT {
    /** Few, since H2 rolls back only one branch in each recovery pass. */
    private static final int ORDERS = 5;

    private static final String GLASSFISH = "glassfish.asadmin";

    @TempDir
    Path directory;

    private ApplicationServerDemoSettings settings(String home, String file) throws IOException {
        ApplicationServerDemoSettings plain = WildFlyIT.settings(home, file, ORDERS);
        String further = Files.readString(Path.of("src", "test", "resources", "crash", file));
        return new ApplicationServerDemoSettings(
                plain.mainClass(),
                plain.home(),
                Files.writeString(directory.resolve(file), join(plain.configuration(), further)),
                plain.adapter(),
                CrashArchives.application(plain.application(), directory),
                ORDERS);
    }

    /** Returns the server configuration with the given lines appended. */
    static String join(Path configuration, String further) throws IOException {
        return Files.readString(configuration).replace("</server>", "") + further;
    }

    private static long count(Path branches) throws IOException {
        try (Stream<Path> files = Files.list(branches)) {
            return files.count();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "epona.wildfly, wildfly.cli, prepare",
        "epona.wildfly, wildfly.cli, commit",
        "epona.liberty, liberty.xml, prepare",
        "epona.liberty, liberty.xml, commit",
        "epona.glassfish7, " + GLASSFISH + ", prepare",
        "epona.glassfish7, " + GLASSFISH + ", commit",
        "epona.payara, " + GLASSFISH + ", prepare",
        "epona.payara, " + GLASSFISH + ", commit"
    })
    void shouldRecoverInDoubtTransactionsAfterACrash(String home, String configuration, String step) throws Exception {
        Path branches = Files.createDirectory(directory.resolve("branches"));
        // Liberty prepares resources in reverse order of enlistment.
        boolean isFirst = step.equals("commit") || home.equals("epona.liberty");
        String where = "-Dcrash.directory=" + branches;
        StringWriter output = new StringWriter();
        try (OrderProcessingScenario scenario = new OrderProcessingScenario(settings(home, configuration))) {
            scenario.add(CrashArchives.adapter(directory));
            scenario.startBroker();
            scenario.prepare();
            scenario.startServer(where, "-Dcrash.in=" + step, "-Dcrash.first=" + isFirst);
            scenario.send();
            assertTrue(scenario.awaitServerEnd());
            assertTrue(scenario.inDoubt() > 0);
            assertTrue(count(branches) > 0);

            scenario.startServer(where);
            scenario.finish();

            assertTrue(scenario.report(new PrintWriter(output)), output::toString);
            assertEquals(0, count(branches));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepare", "commit"})
    @EnabledIfSystemProperty(named = GlassFishIT.JAVA_21, matches = ".+")
    void shouldRecoverInAServerThatNeedsJava21(String step) throws Exception {
        GlassFishIT.onJava21(() -> shouldRecoverInDoubtTransactionsAfterACrash("epona.glassfish8", GLASSFISH, step));
    }
}
