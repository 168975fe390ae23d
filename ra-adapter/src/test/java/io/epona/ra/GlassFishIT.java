package io.epona.ra;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the resource adapter in GlassFish, and in Payara, which takes the same commands. */
class GlassFishIT {
    /** The system property with the home of a JDK 21 or later. */
    static final String JAVA_21 = "epona.java21";

    private static final String SERVER_JAVA = "epona.server.java";
    private static final String COMMANDS = "glassfish.asadmin";

    /** A test body. */
    interface Step {
        void run() throws Exception;
    }

    /** Runs the test with servers on that JDK. */
    static void onJava21(Step test) throws Exception {
        System.setProperty(SERVER_JAVA, System.getProperty(JAVA_21));
        try {
            test.run();
        } finally {
            System.clearProperty(SERVER_JAVA);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"epona.glassfish7", "epona.payara"})
    void shouldProcessExactlyOnceWhenTheServerIsKilled(String home) throws Exception {
        WildFlyIT.run(home, COMMANDS);
    }

    @Test
    @EnabledIfSystemProperty(named = JAVA_21, matches = ".+")
    void shouldProcessExactlyOnceInAServerThatNeedsJava21() throws Exception {
        onJava21(() -> WildFlyIT.run("epona.glassfish8", COMMANDS));
    }
}
