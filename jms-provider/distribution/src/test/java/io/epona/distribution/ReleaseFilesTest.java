package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Compares the SBOM, the zip and the Debian package with the content of the archive. */
@Extended
class ReleaseFilesTest {
    private static final String SBOM = "epona-sbom.json";
    private static final String SHADED = "io/epona/shaded/";

    /** The library of each relocated package. */
    private static final Map<String, String> RELOCATED = Map.ofEntries(
            Map.entry("io/aeron/archive/", "io.aeron/aeron-archive"),
            Map.entry("io/aeron/cluster/", "io.aeron/aeron-cluster"),
            Map.entry("io/netty/", "io.netty/netty-common"),
            Map.entry("io/netty/channel/epoll/", "io.netty/netty-transport-native-epoll"),
            Map.entry("io/netty/handler/codec/http/", "io.netty/netty-codec-http"),
            Map.entry("io/netty/handler/ssl/", "io.netty/netty-handler"),
            Map.entry("io/netty/util/internal/shaded/org/jctools/", "org.jctools/jctools-core"),
            Map.entry("net/jpountz/", "at.yawk.lz4/lz4-java"),
            Map.entry("org/apache/commons/io/", "commons-io/commons-io"),
            Map.entry("org/agrona/", "org.agrona/agrona"),
            Map.entry("org/slf4j/", "org.slf4j/slf4j-api"));

    /** The SBOM's components by their locations. */
    private static final Map<String, Map<?, ?>> COMPONENTS = new TreeMap<>();
    /** The SHA-256 of the archive's jars and rars, by location. */
    private static final Map<String, String> HASHES = new TreeMap<>();
    /** The locations of the archive's files and directories, also inside jars and rars. */
    private static final Set<String> LOCATIONS = new TreeSet<>();

    @TempDir
    private static Path directory;

    private static Path home;

    @BeforeAll
    static void readSbomAndArchive() throws Exception {
        Map<?, ?> sbom = new Yaml().load(Files.readString(ReleaseFiles.sbom()));
        for (Map<?, ?> component : objects(sbom, "components")) {
            for (Map<?, ?> occurrence : objects((Map<?, ?>) component.get("evidence"), "occurrences")) {
                COMPONENTS.put((String) occurrence.get("location"), component);
            }
        }
        home = Files.createDirectory(directory.resolve("home"));
        ShellCommand.run(
                directory, "tar", "xzf", System.getProperty("epona.archive"), "--strip-components=1", "-C", "home");
        scan("", home);
    }

    private static List<Map<?, ?>> objects(Map<?, ?> parent, String key) {
        return ((List<?>) parent.get(key))
                .stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList();
    }

    private static void scan(String prefix, Path root) throws Exception {
        for (String name : names(root)) {
            LOCATIONS.add(prefix + name);
            if (name.endsWith(".jar") || name.endsWith(".rar")) {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(root.resolve(name)));
                HASHES.put(prefix + name, HexFormat.of().formatHex(hash));
                try (FileSystem inner = FileSystems.newFileSystem(root.resolve(name))) {
                    scan(prefix + name + "!/", inner.getPath("/"));
                }
            }
        }
    }

    private static List<String> names(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString().replace(File.separatorChar, '/'))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void shouldListEveryJarAndAdapterWithItsVersionHashAndLicense() {
        assertTrue(HASHES.keySet().stream().anyMatch(location -> location.contains(".rar!/agrona-")));
        HASHES.forEach((location, hash) -> {
            Map<?, ?> component = COMPONENTS.getOrDefault(location, Map.of());
            assertTrue(location.contains("/" + component.get("name") + "-" + component.get("version") + "."), location);
            assertEquals(List.of(Map.of("alg", "SHA-256", "content", hash)), component.get("hashes"), location);
            assertFalse(objects(component, "licenses").isEmpty(), location);
        });
    }

    @Test
    void shouldListNothingThatIsNotShipped() {
        assertEquals(
                List.of(),
                COMPONENTS.keySet().stream()
                        .filter(each -> !LOCATIONS.contains(each))
                        .toList());
    }

    @Test
    void shouldListTheLibraryOfEveryRelocatedClass() {
        Set<String> found = new TreeSet<>();
        for (String location : LOCATIONS) {
            int start = location.indexOf(SHADED);
            if (start >= 0 && location.endsWith(".class")) {
                List<String> packages = RELOCATED.keySet().stream()
                        .filter(each -> location.startsWith(each, start + SHADED.length()))
                        .toList();
                assertFalse(packages.isEmpty(), () -> "relocated class of an unknown library: " + location);
                packages.forEach(each -> assertListed(location.substring(0, start), RELOCATED.get(each)));
                found.addAll(packages);
            }
        }
        assertEquals(RELOCATED.keySet(), found);
    }

    private static void assertListed(String jar, String library) {
        String location = jar + "META-INF/maven/" + library + "/pom.properties";
        String purl = String.valueOf(COMPONENTS.getOrDefault(location, Map.of()).get("purl"));
        assertTrue(purl.matches("pkg:maven/" + library + "@\\d.*"), () -> location + " purl=" + purl);
    }

    @Test
    void shouldShipTheSbomInTheArchive() throws IOException {
        assertEquals(-1, Files.mismatch(ReleaseFiles.sbom(), home.resolve(SBOM)));
    }

    @Test
    void shouldShipTheSbomAndTheSameLibrariesInTheDebianPackage(@TempDir Path root) throws Exception {
        ShellCommand.assumeInstalled("dpkg-deb");
        ShellCommand.run(
                root, "dpkg-deb", "--extract", ReleaseFiles.debianPackage().toString(), ".");

        assertEquals(-1, Files.mismatch(ReleaseFiles.sbom(), root.resolve("usr/share/epona/" + SBOM)));
        for (String name : List.of("lib", "jakarta-ee", "javax")) {
            assertSameFiles(home.resolve(name), root.resolve("usr/share/epona/" + name));
        }
    }

    @Test
    void shouldHaveTheSameFilesInTheZip() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(ReleaseFiles.zip())) {
            assertSameFiles(
                    home,
                    zip.getPath(
                            "/" + ReleaseFiles.zip().getFileName().toString().replace(".zip", "")));
        }
    }

    private static void assertSameFiles(Path expected, Path actual) throws IOException {
        assertEquals(names(expected), names(actual));
        for (String name : names(expected)) {
            if (Files.isRegularFile(expected.resolve(name))) {
                assertArrayEquals(
                        Files.readAllBytes(expected.resolve(name)), Files.readAllBytes(actual.resolve(name)), name);
            }
        }
    }

    @Test
    void shouldGiveEachLauncherTheLineEndsOfItsSystem() throws IOException {
        assertFalse(Files.readString(home.resolve("bin/epona")).contains("\r"));
        assertFalse(Files.readString(home.resolve("bin/epona.cmd"))
                .replace("\r\n", "")
                .contains("\n"));
    }
}
