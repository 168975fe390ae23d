package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Compares the schema with the layout of each of its versions. The file {@code effects-vN.layout} lists what version N
 * added, and does not change once N is released.
 */
class EffectsSchemaTest {
    private static final Path SCHEMA = Path.of("src/main/resources/sbe/epona-effects.xml");
    private static final Set<String> IGNORED_ATTRIBUTES = Set.of("name", "sinceVersion", "description");

    /** An element of the schema: its path, its index among its siblings where that matters, and its attributes. */
    private record Part(int sinceVersion, String line, Element element) {}

    static IntStream versions() {
        return IntStream.rangeClosed(EffectsSchemaVersions.BASELINE, EffectsSchemaVersions.SUPPORTED);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void shouldKeepTheLayoutOfEachVersion(int version) throws Exception {
        assertEquals(
                recordedLayout(version),
                layout(Files.readString(SCHEMA), version),
                "the layout of a released version must not change: give what is new a sinceVersion that no release has,"
                        + " and list it in that version's layout file (see docs/internals/extending.md)");
    }

    @Test
    void shouldHaveNothingLaterThanTheVersionOfTheSchema() throws Exception {
        for (Part part : parts(Files.readString(SCHEMA))) {
            assertTrue(
                    part.sinceVersion() <= EffectsSchemaVersions.SUPPORTED,
                    "raise the schema's version: " + part.line());
        }
    }

    @Test
    void shouldHaveTheEffectsOfTheCatalogueWithTheSameNumbersAndVersions() throws Exception {
        Map<Integer, String> inSchema = new TreeMap<>();
        for (Part part : parts(Files.readString(SCHEMA))) {
            Element element = part.element();
            if (element.getTagName().equals("sbe:message")) {
                int id = Integer.parseInt(element.getAttribute("id"));
                inSchema.put(id, id + " " + element.getAttribute("name") + " since " + part.sinceVersion());
            }
        }

        assertEquals(
                List.copyOf(inSchema.values()),
                Arrays.stream(EffectType.values())
                        .map(type -> type.id() + " " + type.schemaName() + " since " + type.sinceVersion())
                        .toList(),
                "EffectType must list the schema's messages in the order of their numbers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    </sbe:messageSchema> | <sbe:message name="New" id="999" />
                    </sbe:message>       | <field name="added" id="99" type="int64" />
                    <field               | <field name="first" id="99" type="int64" sinceVersion="7" />
                    </group>             | <field name="added" id="99" type="int64" />
                    </enum>              | <validValue name="OTHER">9</validValue>
                    """)
    void shouldNoticeAChangeOfTheBaseline(String before, String inserted) throws Exception {
        String changed = Files.readString(SCHEMA).replaceFirst(before, inserted + before);

        assertNotEquals(
                recordedLayout(EffectsSchemaVersions.BASELINE), layout(changed, EffectsSchemaVersions.BASELINE));
    }

    private static String recordedLayout(int version) throws IOException {
        try (InputStream in = EffectsSchemaTest.class.getResourceAsStream("effects-v" + version + ".layout")) {
            assertNotNull(in, "add the layout file of version " + version);
            return lines(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
    }

    private static String layout(String schema, int version) throws Exception {
        return lines(parts(schema).stream()
                .filter(part -> part.sinceVersion() == version)
                .map(Part::line)
                .toList());
    }

    private static String lines(List<String> lines) {
        return "\n" + String.join("\n", lines.stream().sorted().toList()) + "\n";
    }

    private static List<Part> parts(String schema) throws Exception {
        Element root = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(schema.getBytes(StandardCharsets.UTF_8)))
                .getDocumentElement();
        List<Part> parts = new ArrayList<>();
        collect(root, "", EffectsSchemaVersions.BASELINE, parts);
        return parts;
    }

    private static void collect(Element parent, String path, int parentVersion, List<Part> parts) {
        List<String> earlierTags = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (!(node instanceof Element element)) {
                continue;
            }
            String tag = element.getTagName();
            if (tag.equals("types")) {
                collect(element, path, parentVersion, parts);
                continue;
            }
            int version = element.hasAttribute("sinceVersion")
                    ? Math.max(parentVersion, Integer.parseInt(element.getAttribute("sinceVersion")))
                    : parentVersion;
            String name = path + element.getAttribute("name");
            String index = path.isEmpty()
                    ? ""
                    : "[" + earlierTags.stream().filter(tag::equals).count() + "]";
            parts.add(new Part(version, name + " " + tag + index + attributes(element), element));
            earlierTags.add(tag);
            collect(element, name + ".", version, parts);
        }
    }

    private static String attributes(Element element) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            Node attribute = element.getAttributes().item(i);
            if (!IGNORED_ATTRIBUTES.contains(attribute.getNodeName())) {
                text.append(' ').append(attribute.getNodeName()).append('=').append(attribute.getNodeValue());
            }
        }
        if (element.getTagName().equals("validValue")) {
            text.append(" value=").append(element.getTextContent());
        }
        return text.toString();
    }
}
