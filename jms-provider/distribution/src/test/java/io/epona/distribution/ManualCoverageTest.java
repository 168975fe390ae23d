package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command of these pages and sections belongs to a test that runs it. */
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
            strings = {"installation.md", "backup.md", "kubernetes.md#Restoring under Helm", "cluster-runbooks.md"})
    void shouldHaveATestForEveryCommandBlock(String pageOrSection) throws IOException {
        String[] parts = pageOrSection.split("#");
        List<ManualBlock> blocks =
                parts.length == 1 ? ManualBlock.readAll(parts[0]) : ManualBlock.readSection(parts[0], parts[1]);

        assertEquals(
                List.of(),
                blocks.stream()
                        .filter(block -> block.hasCommands() && !FOLLOWED.contains(block.section()))
                        .toList());
    }
}
