package io.epona.server.model;

import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliRun;
import io.epona.testing.Ports;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.Feature;
import io.epona.testing.model.Violation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A broker process with small segments. Its data is verified each time that it has ended. */
final class ProcessBroker implements AutoCloseable {
    private static final int SEGMENT_LENGTH = 64 * 1024;

    private final Path data;
    private final Path config;
    private final int port = Ports.next();
    private volatile CliProcess process;

    /** @param directory an empty one */
    ProcessBroker(BrokerSetup setup, Path directory) {
        data = directory.resolve("data");
        config = directory.resolve("epona.properties");
        List<String> lines = new ArrayList<>(List.of(
                "port=" + port,
                "http.port=-1",
                "journal.segmentLength=" + SEGMENT_LENGTH,
                "limits.transaction=2000",
                "resumeGraceMs=60000",
                "destinations.autoCreate=" + !setup.has(Feature.NO_AUTO_CREATE)));
        setup.patternSettings().forEach((key, value) -> lines.add("destinations.#." + key + "=" + value));
        JmsCall.run(() -> Files.write(config, lines));
        start();
    }

    private void start() {
        JmsCall.run(() -> {
            process = CliProcess.start("run", "--config", config.toString(), "--data", data.toString());
            process.awaitReady();
        });
    }

    int port() {
        return port;
    }

    String uri() {
        return "epona://127.0.0.1:" + port;
    }

    void restart(boolean isGraceful) {
        if (isGraceful) {
            JmsCall.run(process::terminate);
        }
        close();
        start();
    }

    @Override
    public void close() {
        process.close();
        CliRun verify = CliRun.run("", "journal", "verify", data.toString());
        Violation.unless(verify.exitCode() == 0, "journal verify fails", verify::toString);
    }
}
