package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command of these pages belongs to a test that runs it. */
class ManualCoverageTest {
    private static final List<String> FOLLOWED = Stream.of(
                    InstallationSystemTest.class, ClusterRunbooksSystemTest.class, HelmReleaseSystemTest.class)
            .flatMap(test -> Stream.of(test.getDeclaredMethods()))
            .map(method -> method.getAnnotation(Follows.class))
            .filter(Objects::nonNull)
            .flatMap(follows -> Stream.of(follows.value()))
            .toList();

    @ParameterizedTest
    @ValueSource(
            strings = {"installation.md", "backup.md", "restore-helm.md", "cluster-runbooks.md", "cluster-recovery.md"})
    void shouldHaveATestForEveryCommandBlock(String page) throws IOException {
        assertEquals(
                List.of(),
                ManualBlock.readAll(page).stream()
                        .filter(block -> block.hasCommands() && !FOLLOWED.contains(block.section()))
                        .toList());
    }
}
