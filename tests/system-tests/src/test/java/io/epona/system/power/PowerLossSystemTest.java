package io.epona.system.power;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.system.fault.SystemCommands;
import io.epona.system.fault.TrialProcess;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Power losses and failed writes under real file systems, for a single broker and for three nodes. Each seed is a
 * {@link PowerLossTrial}, in a process with its own network and mounts. See docs/internals/fault-tests.md.
 */
@Full
class PowerLossSystemTest {
    @TestFactory
    Stream<DynamicTest> shouldKeepWhatWasConfirmedThroughPowerLossesAndFailedWrites() throws Exception {
        for (FileSystemType type : FileSystemType.values()) {
            assumeAvailable(type);
        }
        long first = Seeds.any();
        return SeedTests.of(
                Seeds.soakOr(Seeds.each(LongStream.range(first, first + Setup.COUNT))),
                seed -> TrialProcess.run(PowerLossTrial.class, true, newDirectory("seed-" + seed), seed.toString()));
    }

    private static void assumeAvailable(FileSystemType type) throws IOException, InterruptedException {
        Path directory = newDirectory("probe");
        String obstacle = TrialProcess.obstacle(
                "ip link set lo up && mount -t tmpfs probe \"$0\" && cd \"$0\" && true <>/dev/fuse"
                        + " && echo 'int main() {}' | cc -x c - -lfuse3"
                        + " && truncate -s 512M image && " + type.mkfs() + " image && mount -o loop image .",
                directory);
        SystemCommands.deleteTree(directory);
        assumeTrue(
                obstacle.isEmpty(),
                () -> "power losses need root, FUSE, loop devices, cc, libfuse3-dev and " + type + ": " + obstacle);
    }

    private static Path newDirectory(String name) throws IOException {
        Path parent = Files.createDirectories(Path.of("target", "power-loss").toAbsolutePath());
        return Files.createTempDirectory(parent, name + "-");
    }
}
