package io.epona.distribution;

import io.epona.testing.ClassFileVersions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What runs inside application servers supports Java 17. Each adapter contains its client and that one's libraries. */
class Java17ClassFilesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ra-adapter/target/epona-ra-%s.rar",
                "integrations/ra-javax/target/epona-ra-javax-%s.rar",
                "integrations/wildfly-extension/target/epona-wildfly-%s.jar"
            })
    void shouldHaveNoNewerClassFile(String artifact) throws IOException {
        ClassFileVersions.assertNewestIsFor(
                17, Path.of("../..", artifact.formatted(System.getProperty("epona.version"))));
    }
}
