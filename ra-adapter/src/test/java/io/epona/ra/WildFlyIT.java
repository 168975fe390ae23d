package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.appserver.ApplicationServerDemo;
import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.server.cli.EponaCli;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the resource adapter in a stock WildFly. */
class WildFlyIT {
    private static final int ORDERS = 1_000;

    static ApplicationServerDemoSettings settings(int orders) {
        String archives = System.getProperty("epona.archives");
        return new ApplicationServerDemoSettings(
                EponaCli.class.getName(),
                Path.of(System.getProperty("epona.wildfly")),
                Path.of("src", "test", "resources", "wildfly.cli").toAbsolutePath(),
                Path.of(archives + ".rar"),
                Path.of(archives + "-sample.jar"),
                orders);
    }

    @Test
    void shouldProcessExactlyOnceWhenTheServerIsKilled() throws Exception {
        ApplicationServerDemoSettings settings = settings(ORDERS);
        StringWriter output = new StringWriter();
        try (ApplicationServerDemo demo = new ApplicationServerDemo(settings, new PrintWriter(output))) {
            boolean isClean = demo.run();
            System.out.print(output);
            assertTrue(isClean, output::toString);
            long complaints = demo.warningCount();
            System.out.println("warnings and errors in the server's log: " + complaints);
            assertTrue(complaints < ORDERS / 2, () -> "server complains of each order: count=" + complaints);
        }
    }
}
