package io.epona.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The differences between application servers, other than their setup in the manual. */
interface ServerProduct {
    /**
     * The regular expressions for events in the server's output.
     *
     * @param deployed with {@code %s} for the archive's name without its extension, like {@code undeployed}
     */
    record LogPatterns(String started, String deployed, String undeployed) {}

    /** @param name that of the Maven profile which downloads the server */
    static ServerProduct named(String name) {
        return switch (name) {
            case "wildfly" -> new WildFly("WildFly");
            case "wildfly26" -> new WildFly("WildFly 26");
            case "liberty" -> new OpenLiberty();
            case "glassfish7", "glassfish8", "payara" -> new GlassFish();
            case "tomee" -> new TomEe();
            default -> throw new IllegalArgumentException("unknown server: name=" + name);
        };
    }

    /** The sections of {@code docs/guide/servers.md} whose commands set it up, in order. */
    List<String> headings();

    /**
     * Moves a fresh installation to free loopback ports, and shortens its polling intervals.
     *
     * @return the environment variables for its scripts
     */
    Map<String, String> isolate(Path home, int httpPort, String jvmOptions) throws IOException;

    /** Whether the setup needs a running server, which it then stops. */
    default boolean isSetUpOnline() {
        return false;
    }

    /** The shell command that runs it in the foreground. */
    String startCommand();

    /** The directory below its home that it watches for archives. */
    String deployments();

    LogPatterns logPatterns();

    /** The name of the thread that recovers transactions after a start, if a deployment must not overlap with it. */
    default Optional<String> recoveryThread() {
        return Optional.empty();
    }

    static void edit(Path file, UnaryOperator<String> change) throws IOException {
        Files.writeString(file, change.apply(Files.readString(file)));
    }
}
