package io.epona.system.model;

import io.epona.harness.Ports;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import io.epona.testing.production.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A broker process with small segments, under {@link ProductionConditions}. Its data is verified each time that it has
 * ended.
 */
final class ProcessBroker implements ModelBroker {
    private static final int SEGMENT_LENGTH = 64 * 1024;

    /** A start takes a second, so most crash opportunities are skipped. */
    private static final int CRASH_ONE_IN = 10;

    private static final Consumer<Path> LEAVE_DATA = _ -> {};

    private final Path config;
    private final Consumer<Path> whileStopped;
    private final int port = Ports.next();
    private volatile Path data;
    private volatile SmallDisk disk;
    private volatile CliProcess process;

    /** @param directory an empty one */
    ProcessBroker(BrokerSetup setup, Path directory) {
        this(setup, directory, LEAVE_DATA);
    }

    /** @param whileStopped receives the data directory in the middle of each restart */
    ProcessBroker(BrokerSetup setup, Path directory, Consumer<Path> whileStopped) {
        this.whileStopped = whileStopped;
        data = directory.resolve("data");
        config = directory.resolve("epona.properties");
        List<String> lines = new ArrayList<>(List.of(
                "port=" + port,
                "http.port=-1",
                "journal.segmentLength=" + SEGMENT_LENGTH,
                "limits.transaction=2000",
                "resumeGraceMs=60000",
                "busyPollUs=" + setup.busyPollUs(),
                "destinations.autoCreate=" + !setup.has(ModelTestFeature.NO_AUTO_CREATE)));
        lines.addAll(ProductionConditions.configLines());
        setup.patternSettings().forEach((key, value) -> lines.add("destinations.#." + key + "=" + value));
        JmsCall.run(() -> Files.write(config, lines));
        start();
    }

    private void start() {
        JmsCall.run(() -> {
            disk = SmallDisk.mount(data, ProductionConditions.DISK_SIZE);
            process = CliProcess.startOn(disk, "run", "--config", config.toString(), "--data", data.toString());
            process.awaitReady();
        });
    }

    @Override
    public List<Integer> ports() {
        return List.of(port);
    }

    @Override
    public boolean isSecured() {
        return true;
    }

    @Override
    public boolean takesCrash(Random random) {
        return random.nextInt(CRASH_ONE_IN) == 0;
    }

    @Override
    public void restart(boolean isGraceful) {
        if (isGraceful) {
            JmsCall.run(process::terminate);
        }
        close();
        whileStopped.accept(data);
        start();
    }

    @Override
    public void restoreFromBackup() {
        if (whileStopped != LEAVE_DATA) {
            // That test replaces the data in its own way.
            restart(false);
            return;
        }
        Path backup = JmsCall.get(() -> Files.createTempDirectory(data.getParent(), "backup"));
        require("backup", run(Login.BACKUP, "backup", backup.toString()));
        close();
        data = JmsCall.get(() -> Files.createTempDirectory(data.getParent(), "restored"));
        require("restore", CliResult.run("", "restore", backup.toString(), "--data", data.toString()));
        start();
    }

    @Override
    public void close() {
        process.close();
        JmsCall.run(disk::close);
        require("journal verify", CliResult.run("", "journal", "verify", data.toString()));
    }

    private static void require(String command, CliResult run) {
        ModelViolation.unless(run.exitCode() == 0, "epona " + command + " fails", run::toString);
    }
}
