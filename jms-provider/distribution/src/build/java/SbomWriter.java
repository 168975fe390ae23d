import com.github.packageurl.MalformedPackageURLException;
import com.github.packageurl.PackageURL;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.cyclonedx.Version;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Dependency;
import org.cyclonedx.model.Evidence;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.License;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.model.component.evidence.Occurrence;
import org.cyclonedx.parsers.JsonParser;
import org.cyclonedx.util.LicenseResolver;

/**
 * Writes the CycloneDX SBOM of an unpacked archive. Maven's dependency graph cannot be the source, because it lacks the
 * relocated libraries and the contents of the resource adapters.
 *
 * <p>Every jar and rar is a component, and so is every library whose {@code pom.properties} is inside a jar. A file
 * that cannot be identified fails the build. The output depends only on the arguments and the files.
 */
final class SbomWriter {
    private static final Version SCHEMA = Version.VERSION_16;
    private static final String GROUP = "io.epona";
    private static final List<String> LICENSE = List.of("Apache-2.0");

    /** A line of the license list: {@code (LICENSE) (LICENSE) NAME (GROUP:ARTIFACT:VERSION - URL)}. */
    private static final Pattern LISTED = Pattern.compile(" *\\((.+?)\\) [^(].* \\((\\S+):(\\S+):(\\S+) - .*");

    private final String version;
    private final Component product;
    private final Map<String, Library> librariesByFileName = new TreeMap<>();
    private final Map<String, Component> componentsByPurl = new TreeMap<>();
    private final Map<String, Set<String>> contentsByPurl = new TreeMap<>();

    private record Library(String group, String name, String version, List<String> licenses) {}

    private SbomWriter(String version, Path licenseList) throws Exception {
        this.version = version;
        Library epona = new Library(null, "epona", version, LICENSE);
        product = component(epona, purl("generic", epona, Map.of()));
        product.setType(Component.Type.APPLICATION);
        for (String line : Files.readAllLines(licenseList)) {
            Matcher listed = LISTED.matcher(line);
            if (listed.matches()) {
                List<String> licenses = List.of(listed.group(1).split("\\) \\("));
                Library library = new Library(listed.group(2), listed.group(3), listed.group(4), licenses);
                librariesByFileName.put(library.name() + "-" + library.version() + ".jar", library);
            }
        }
    }

    /** @param arguments the unpacked archive, Epona's version, the timestamp of the release, and the file to write */
    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        SbomWriter writer = new SbomWriter(arguments[1], home.resolve("licenses/README.txt"));
        try (Stream<Path> files = Files.walk(home)) {
            List<String> locations = files.map(
                            file -> home.relativize(file).toString().replace(File.separatorChar, '/'))
                    .filter(SbomWriter::isJavaArchive)
                    .sorted()
                    .toList();
            for (String location : locations) {
                writer.addFile(writer.product, location, Files.readAllBytes(home.resolve(location)));
            }
        }
        writer.write(Instant.parse(arguments[2]), Path.of(arguments[3]));
    }

    private static boolean isJavaArchive(String name) {
        return name.endsWith(".jar") || name.endsWith(".rar");
    }

    private void addFile(Component container, String location, byte[] content) throws Exception {
        Library library = identify(location.substring(location.lastIndexOf('/') + 1));
        Map<String, String> qualifiers = location.endsWith(".rar") ? Map.of("type", "rar") : Map.of();
        Component file = add(container, location, library, purl("maven", library, qualifiers));
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        file.setHashes(List.of(new Hash(Hash.Algorithm.SHA_256, hash)));
        if (library.group().equals("org.webjars.npm")) {
            // Advisories name the npm package, not its WebJar.
            Library script = new Library(null, library.name(), library.version(), library.licenses());
            add(file, location + "!/META-INF/resources/webjars", script, purl("npm", script, Map.of()));
        }
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(content))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                String inner = location + "!/" + entry.getName();
                if (isJavaArchive(inner)) {
                    addFile(file, inner, zip.readAllBytes());
                } else if (inner.endsWith("/pom.properties")) {
                    Properties pom = new Properties();
                    pom.load(zip);
                    addRelocated(file, inner, pom);
                }
            }
        }
    }

    private Library identify(String fileName) throws IOException {
        Matcher own = Pattern.compile("(epona-.+)-" + Pattern.quote(version) + "\\.[jr]ar")
                .matcher(fileName);
        Library library =
                own.matches() ? new Library(GROUP, own.group(1), version, LICENSE) : librariesByFileName.get(fileName);
        if (library == null) {
            throw new IOException(
                    "library is not in licenses/README.txt; declare it in the distribution's POM: file=" + fileName);
        }
        return library;
    }

    private void addRelocated(Component jar, String location, Properties pom) throws MalformedPackageURLException {
        // Unless a library that Epona relocates is listed, it has Epona's own license: see the NOTICE files. Other jars
        // do not say.
        Library listed =
                librariesByFileName.get(pom.getProperty("artifactId") + "-" + pom.getProperty("version") + ".jar");
        List<String> licenses =
                !jar.getGroup().equals(GROUP) ? List.of() : listed == null ? LICENSE : listed.licenses();
        Library library = new Library(
                pom.getProperty("groupId"), pom.getProperty("artifactId"), pom.getProperty("version"), licenses);
        String purl = purl("maven", library, Map.of());
        if (!purl.equals(jar.getPurl())) {
            add(jar, location, library, purl);
        }
    }

    /** A library that is shipped several times is one component with several occurrences. */
    private Component add(Component container, String location, Library library, String purl) {
        Component component = componentsByPurl.computeIfAbsent(purl, key -> component(library, key));
        if (component.getEvidence() == null) {
            component.setEvidence(new Evidence());
        }
        Occurrence occurrence = new Occurrence();
        occurrence.setLocation(location);
        component.getEvidence().addOccurrence(occurrence);
        contentsByPurl
                .computeIfAbsent(container.getPurl(), key -> new TreeSet<>())
                .add(purl);
        return component;
    }

    private static String purl(String type, Library library, Map<String, String> qualifiers)
            throws MalformedPackageURLException {
        return new PackageURL(type, library.group(), library.name(), library.version(), new TreeMap<>(qualifiers), null)
                .canonicalize();
    }

    private static Component component(Library library, String purl) {
        Component component = new Component();
        component.setType(Component.Type.LIBRARY);
        component.setGroup(library.group());
        component.setName(library.name());
        component.setVersion(library.version());
        component.setPurl(purl);
        component.setBomRef(purl);
        if (!library.licenses().isEmpty()) {
            LicenseChoice licenses = new LicenseChoice();
            library.licenses().forEach(name -> licenses.addLicense(license(name)));
            component.setLicenses(licenses);
        }
        return component;
    }

    /** Returns the license with its SPDX id if the name has one. */
    private static License license(String name) {
        LicenseChoice known = LicenseResolver.resolve(name, false);
        License license = new License();
        License spdx = known == null ? null : known.getItems().get(0).getLicense();
        if (spdx != null) {
            license.setId(spdx.getId());
        } else {
            license.setName(name);
        }
        return license;
    }

    private void write(Instant timestamp, Path file) throws Exception {
        Metadata metadata = new Metadata();
        metadata.setTimestamp(Date.from(timestamp));
        metadata.setComponent(product);
        Bom bom = new Bom();
        bom.setMetadata(metadata);
        bom.setComponents(new ArrayList<>(componentsByPurl.values()));
        contentsByPurl.forEach((purl, contents) -> {
            Dependency container = new Dependency(purl);
            contents.forEach(each -> container.addDependency(new Dependency(each)));
            bom.addDependency(container);
        });
        bom.setSerialNumber("urn:uuid:" + UUID.nameUUIDFromBytes(json(bom)));
        byte[] json = json(bom);
        List<ParseException> violations = new JsonParser().validate(json, SCHEMA);
        if (!violations.isEmpty()) {
            throw new IOException("SBOM violates its schema: violations=" + violations);
        }
        Files.write(file, json);
    }

    private static byte[] json(Bom bom) throws Exception {
        String text = BomGeneratorFactory.createJson(SCHEMA, bom).toJsonString();
        return (text.replace("\r\n", "\n") + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
