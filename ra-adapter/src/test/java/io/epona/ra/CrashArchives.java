package io.epona.ra;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/** Packages the crash adapter, and the sample application with the crash interceptor. */
final class CrashArchives {
    private static final Path CLASSES = Path.of("target", "test-classes");
    private static final Path PACKAGE = Path.of("io", "epona", "crash");

    private CrashArchives() {}

    /** @return the path of {@code crash.rar} */
    static Path adapter(Path directory) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put("META-INF/ra.xml", Files.readAllBytes(CLASSES.resolve("crash/ra.xml")));
        ByteArrayOutputStream library = new ByteArrayOutputStream();
        write(library, classes());
        entries.put("crash.jar", library.toByteArray());
        return write(directory.resolve("crash.rar"), entries);
    }

    /** @param sample the sample's archive, without the interceptor */
    static Path application(Path sample, Path directory) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        try (JarInputStream input = new JarInputStream(Files.newInputStream(sample))) {
            for (JarEntry entry = input.getNextJarEntry(); entry != null; entry = input.getNextJarEntry()) {
                if (!entry.isDirectory()) {
                    entries.put(entry.getName(), input.readAllBytes());
                }
            }
        }
        entries.put("META-INF/ejb-jar.xml", Files.readAllBytes(CLASSES.resolve("crash/ejb-jar.xml")));
        entries.putAll(classes());
        return write(directory.resolve("orders.jar"), entries);
    }

    private static Map<String, byte[]> classes() throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        List<Path> files;
        try (Stream<Path> found = Files.list(CLASSES.resolve(PACKAGE))) {
            files = found.toList();
        }
        for (Path file : files) {
            entries.put("io/epona/crash/" + file.getFileName(), Files.readAllBytes(file));
        }
        return entries;
    }

    static Path write(Path file, Map<String, byte[]> entries) throws IOException {
        try (OutputStream output = Files.newOutputStream(file)) {
            write(output, entries);
        }
        return file;
    }

    private static void write(OutputStream output, Map<String, byte[]> entries) throws IOException {
        try (JarOutputStream archive = new JarOutputStream(output)) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                archive.putNextEntry(new JarEntry(entry.getKey()));
                archive.write(entry.getValue());
                archive.closeEntry();
            }
        }
    }
}
