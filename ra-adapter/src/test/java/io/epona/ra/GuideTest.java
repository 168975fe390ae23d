package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide shows the files with which the adapter is tested in a server. */
class GuideTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/test/resources/wildfly.cli",
                "src/test/resources/liberty.xml",
                "src/test/resources/glassfish.asadmin",
                "../examples/jakarta-ee/src/main/resources/META-INF/glassfish-ejb-jar.xml",
                "../examples/jakarta-ee/src/main/java/io/epona/sample/OrderBean.java"
            })
    void shouldShowWhatIsTested(String file) throws Exception {
        String guide = Files.readString(Path.of("..", "docs", "guide", "jakarta-ee.md"));

        assertTrue(guide.contains(Files.readString(Path.of(file))), file);
    }
}
