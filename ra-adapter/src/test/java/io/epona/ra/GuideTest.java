package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The guide shows the files with which the adapter is tested in a server. */
class GuideTest {
    @ParameterizedTest
    @CsvSource({
        "servers.md, resources/META-INF/glassfish-ejb-jar.xml",
        "jakarta-ee.md, java/io/epona/sample/OrderBean.java"
    })
    void shouldShowWhatIsTested(String page, String file) throws Exception {
        String guide = Files.readString(Path.of("../docs/guide", page));

        assertTrue(guide.contains(Files.readString(Path.of("../examples/jakarta-ee/src/main", file))), file);
    }
}
