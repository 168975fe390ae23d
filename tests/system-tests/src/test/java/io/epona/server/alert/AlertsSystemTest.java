package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.CommandResult;
import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each {@link AlertCase} raises its alerts on real processes, and no alert remains after its repair. */
@Full
@EnabledOnOs(OS.LINUX)
class AlertsSystemTest {
    @BeforeAll
    static void requirePrograms() throws Exception {
        for (String program : List.of("promtool", "cc", "prlimit")) {
            assumeTrue(
                    CommandResult.run("sh", "-c", "command -v " + program).exitCode() == 0,
                    "no " + program + " on the PATH");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldAlertOnlyWhileThereIsAFault(Topology topology, @TempDir Path directory) throws Exception {
        MonitoredDeployment deployment = new MonitoredDeployment(directory);
        try {
            deployment.start(topology);
            for (AlertCase row : AlertCase.ALL) {
                if (row.topologies().contains(topology)) {
                    assertDoesNotThrow(() -> check(row, deployment), row.alerts()::toString);
                }
            }
        } finally {
            deployment.brokers.forEach(ScrapedBroker::kill);
        }
    }

    private static void check(AlertCase row, MonitoredDeployment deployment) throws Exception {
        AutoCloseable repair = deployment::repair;
        try (repair) {
            row.fault().inject(deployment);
            deployment.awaitAlerts(row.alerts(), row.trend());
        }
        deployment.awaitNoAlert();
    }
}
