package io.epona.system.model;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.harness.Ports;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Like {@link ProcessBroker}, but in this JVM: it starts quickly, always stops gracefully, and has no pattern settings.
 */
final class EmbeddedModelBroker implements ModelBroker {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int CRASH_ONE_IN = 10;

    private final int port = Ports.next();
    private final BrokerSetup setup;
    private final Path directory;
    private volatile EponaBroker broker;

    EmbeddedModelBroker(BrokerSetup setup, Path directory) {
        this.setup = setup;
        this.directory = directory;
        start();
    }

    private void start() {
        BrokerBuilder builder = EponaBroker.builder()
                .dataDirectory(directory)
                .port(port)
                .journal(journal -> journal.segmentLength(SEGMENT_LENGTH))
                .limits(Limits.defaults().withTransaction(2_000))
                .resumeGraceMs(60_000)
                .destinations(DestinationSettings.DEFAULT.autoCreated(!setup.has(ModelTestFeature.NO_AUTO_CREATE)));
        broker = assertDoesNotThrow(builder::start);
    }

    @Override
    public List<Integer> ports() {
        return List.of(port);
    }

    @Override
    public boolean takesCrash(Random random) {
        return random.nextInt(CRASH_ONE_IN) == 0;
    }

    @Override
    public void restart(boolean isGraceful) {
        close();
        start();
    }

    @Override
    public void close() {
        broker.close();
    }
}
