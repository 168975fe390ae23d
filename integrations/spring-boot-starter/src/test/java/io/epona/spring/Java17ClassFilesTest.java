package io.epona.spring;

import io.epona.testing.ClassFileVersions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class Java17ClassFilesTest {
    @Test
    void shouldHaveNoNewerClassFile() throws IOException {
        ClassFileVersions.assertNewestIsFor(17, Path.of("target/classes"));
    }
}
