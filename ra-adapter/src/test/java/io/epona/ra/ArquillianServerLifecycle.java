package io.epona.ra;

import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.demo.appserver.OrderProcessingScenario;
import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.arquillian.core.api.annotation.Observes;
import org.jboss.arquillian.core.api.event.ManagerStarted;
import org.jboss.arquillian.core.api.event.ManagerStopping;

/**
 * Starts a broker, and a server with adapter and sample application, before Arquillian reads the server's address, and
 * stops them after all tests. The system properties {@code epona.home} and {@code epona.configuration} select the
 * server.
 */
public final class ArquillianServerLifecycle {
    private static final String HOME = "epona.home";
    private static final Path DOMAIN = Path.of("domain1", "config", "domain.xml");
    private static final Pattern ADMINISTRATION =
            Pattern.compile("<network-listener(?=[^>]* protocol=\"admin-listener\")[^>]* port=\"(\\d+)\"");

    private Path configured;
    private OrderProcessingScenario scenario;

    void start(@Observes(precedence = 1) ManagerStarted event) throws IOException, InterruptedException {
        configured = Files.createTempFile("epona-server-", null);
        try {
            start();
        } catch (IOException | InterruptedException e) {
            end();
            throw e;
        }
    }

    private void start() throws IOException, InterruptedException {
        int port = Ports.next();
        int webPort = Ports.next();
        scenario = new OrderProcessingScenario(settings(webPort));
        scenario.startBroker();
        scenario.prepare();
        Path directory = scenario.serverDirectory();
        if (isWildFly()) {
            new WildFlyInstaller(directory).run(directory, System.getProperty(HOME));
        }
        scenario.startServer("-Djboss.management.http.port=" + port, "-Djboss.http.port=" + webPort);
        System.setProperty("epona.directory", directory.toString());
        System.setProperty("epona.administration", administration(directory.resolve(DOMAIN), port));
    }

    private static boolean isWildFly() {
        return "wildfly".equals(System.getProperty("arquillian.launch"));
    }

    private ApplicationServerDemoSettings settings(int webPort) throws IOException {
        ApplicationServerDemoSettings plain = WildFlyIT.settings(HOME, System.getProperty("epona.configuration"), 0);
        Path file = plain.configuration();
        Path further = file.resolveSibling("arquillian").resolve(file.getFileName());
        if (isWildFly()) {
            // The installer does all but the sample's database.
            String script = Files.readString(file);
            Files.writeString(configured, "embed-server\n" + script.substring(script.indexOf("# Only for the sample")));
        } else if (Files.exists(further)) {
            Files.writeString(
                    configured,
                    CrashIT.join(file, Files.readString(further).replace("9080", Integer.toString(webPort))));
        } else {
            return plain;
        }
        return new ApplicationServerDemoSettings(
                plain.mainClass(), plain.home(), configured, plain.adapter(), plain.application(), plain.orders());
    }

    /** GlassFish has chosen a port of its own. */
    private static String administration(Path domain, int port) throws IOException {
        Matcher own = ADMINISTRATION.matcher(Files.exists(domain) ? Files.readString(domain) : "");
        return own.find() ? own.group(1) : Integer.toString(port);
    }

    void stop(@Observes(precedence = -1) ManagerStopping event) throws IOException {
        end();
    }

    private void end() throws IOException {
        Files.delete(configured);
        if (scenario != null) {
            scenario.close();
        }
    }
}
