package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.harness.ChildProcess;
import io.epona.harness.ReadyLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A broker for a test on Java 17, which cannot embed one. The launcher that the system property
 * {@code epona.launcher} names runs it on a newer Java.
 */
public final class BrokerProcess implements AutoCloseable {
    private static final String LAUNCHER = System.getProperty("epona.launcher");
    private static final long TIMEOUT_MS = 120_000;

    private final ChildProcess process;
    private final String uri;

    private BrokerProcess(ChildProcess process, String uri) {
        this.process = process;
        this.uri = uri;
    }

    /** Whether this JVM is too old for the broker's classes. */
    public static boolean isRequired() {
        return Runtime.version().feature() < 25;
    }

    /**
     * Blocks until the broker accepts connections.
     *
     * @param options of {@code epona run}
     */
    public static BrokerProcess start(String... options) throws IOException, InterruptedException {
        if (LAUNCHER == null) {
            throw new IllegalStateException("this JVM cannot embed a broker: name a launcher in -Depona.launcher");
        }
        List<String> command = new ArrayList<>(List.of(LAUNCHER, "run", "--until-stdin-ends"));
        command.addAll(List.of(options));
        ProcessBuilder builder = ChildProcess.withoutEponaVariables(new ProcessBuilder(command));
        builder.environment().put("EPONA_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        ChildProcess process = ChildProcess.start(builder);
        Optional<ReadyLine> ready = ReadyLine.await(process.out(), TIMEOUT_MS);
        if (ready.isEmpty()) {
            process.kill();
            throw new AssertionError(
                    "broker did not start: stderr=" + process.err().lines());
        }
        return new BrokerProcess(process, ready.get().uri());
    }

    public String uri() {
        return uri;
    }

    /** Shuts the broker down gracefully, and fails if the broker has failed. It may be called again. */
    @Override
    public void close() {
        try (process) {
            process.closeInput();
            assertEquals(
                    OptionalInt.of(0),
                    assertDoesNotThrow(() -> process.awaitExit(TIMEOUT_MS)),
                    () -> "broker failed: stderr=" + process.err().lines());
        }
    }
}
