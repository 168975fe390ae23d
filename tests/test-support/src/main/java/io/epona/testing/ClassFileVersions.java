package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Checks which Java an artifact needs. */
public final class ClassFileVersions {
    private static final Pattern VERSIONED = Pattern.compile("META-INF/versions/(\\d+)/");
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_ABOVE_RELEASE = 44;

    private ClassFileVersions() {}

    /**
     * Fails unless the newest class file is for exactly this release of Java. It leaves out those that a multi-release
     * jar has for later ones.
     *
     * @param artifact a directory of classes, or an archive, which may contain jars
     */
    public static void assertNewestIsFor(int release, Path artifact) throws IOException {
        TreeMap<Integer, String> examples = new TreeMap<>();
        if (Files.isDirectory(artifact)) {
            try (Stream<Path> files = Files.walk(artifact)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    read(file, release, examples);
                }
            }
        } else {
            read(artifact, release, examples);
        }
        assertEquals(release, examples.isEmpty() ? 0 : examples.lastKey(), () -> artifact + " has " + examples);
    }

    private static void read(Path file, int release, Map<Integer, String> examples) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            read(file.getFileName().toString(), in, release, examples);
        }
    }

    private static void read(String name, InputStream in, int release, Map<Integer, String> examples)
            throws IOException {
        Matcher versioned = VERSIONED.matcher(name);
        if (versioned.find() && Integer.parseInt(versioned.group(1)) > release) {
            return;
        }
        if (name.endsWith(".class")) {
            int major = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getShort(MAJOR_VERSION_OFFSET);
            examples.putIfAbsent(major - MAJOR_VERSION_ABOVE_RELEASE, name);
        } else if (name.endsWith(".jar") || name.endsWith(".rar")) {
            ZipInputStream archive = new ZipInputStream(in);
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                read(name + "!" + entry.getName(), archive, release, examples);
            }
        }
    }
}
