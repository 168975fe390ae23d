package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher takes an incomplete run, too, so only this test notices a step that fails. */
@Full
class TrainingRunSystemTest {
    private static final List<String> OPTIONS = List.of(
            "-Xmx512m",
            "-XX:TieredStopAtLevel=1",
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/java.util.zip=ALL-UNNAMED");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"classes", "profiles"})
    void shouldCompleteEveryStepAndStop(String purpose) throws IOException, InterruptedException {
        String path = directory.resolve("with a space").toString();
        try (CliProcess run = CliProcess.startJvm(OPTIONS, TrainingRun.class.getName(), purpose, path)) {
            assertEquals(CliExitCode.OK, run.exitCode());
            assertTrue(run.out().contains(TrainingRun.COMPLETE), () -> "stderr=" + run.err());
        }
    }
}
