package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an application written for another broker's adapter on that adapter, and unchanged on Epona's. */
class ProviderMigrationIT {
    private static final int PER_SECOND = 100;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"artemis", "epona"})
    void shouldServeTheSameArchive(String provider) throws Exception {
        Path adoption = RequestReplyServer.RESOURCES.resolve("adoption");
        try (RequestReplyServer server = new RequestReplyServer(directory, provider)) {
            server.start(
                    WildFlyIT.settings("epona.wildfly", "wildfly.cli", 0),
                    Files.readString(adoption.resolve("ejb-jar.xml")),
                    Files.readString(adoption.resolve(provider + ".cli")));

            assertEquals(
                    PER_SECOND, server.questions().measureLatency(PER_SECOND, 1).getTotalCount());
        }
    }
}
