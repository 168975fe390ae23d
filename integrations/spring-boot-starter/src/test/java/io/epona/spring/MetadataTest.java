package io.epona.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

class MetadataTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(epona\\.[a-z.-]+)` \\| `?([^|`]+)`? \\|");

    @Test
    void shouldDescribeTheManualsPropertiesAndDefaults() throws IOException {
        String json = Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
        Map<String, String> inMetadata = new TreeMap<>();
        for (Object each :
                (List<?>) JsonParserFactory.getJsonParser().parseMap(json).get("properties")) {
            Map<?, ?> property = (Map<?, ?>) each;
            assertTrue(property.containsKey("description"), property::toString);
            inMetadata.put((String) property.get("name"), Objects.toString(property.get("defaultValue"), "none"));
        }

        Map<String, String> inManual = new TreeMap<>();
        ROW.matcher(Files.readString(Path.of("../../docs/guide/spring-boot.md")))
                .results()
                .forEach(row -> inManual.put(row.group(1), row.group(2)));

        assertEquals(inMetadata, inManual);
    }
}
