package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every library in the archive, also inside an adapter, is listed and has the text of the license that its POM names.
 */
@Extended
class BundledLicensesTest {
    /** A phrase of each license's text, by a word of its name in the list. */
    private static final Map<String, String> PHRASES = Map.of(
            "Apache", "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION",
            "EPL-2.0|Eclipse Public License 2.0", "Eclipse Public License - v 2.0",
            "LGPL-2.1", "Version 2.1, February 1999",
            "CDDL", "COMMON DEVELOPMENT AND DISTRIBUTION LICENSE",
            "BSD-2-Clause", "Redistribution and use in source and binary forms",
            "MIT", "Permission is hereby granted");

    @Test
    void shouldHaveTheLicenseOfEveryBundledLibrary(@TempDir Path home) throws IOException, InterruptedException {
        ShellCommand.run(home, "tar", "xzf", System.getProperty("epona.archive"), "--strip-components=1");
        List<String> listing = Files.readAllLines(home.resolve("licenses/README.txt"));
        Set<String> libraries = libraries(home);

        List<String> missing = new ArrayList<>();
        for (String library : libraries) {
            String line = listing.stream()
                    .filter(each -> each.contains(":" + library + ":"))
                    .findFirst()
                    .orElse("");
            List<String> phrases = PHRASES.entrySet().stream()
                    .filter(license ->
                            Pattern.compile(license.getKey()).matcher(line).find())
                    .map(Map.Entry::getValue)
                    .toList();
            String texts = texts(home.resolve("licenses").resolve(library));
            if (phrases.isEmpty() || !phrases.stream().allMatch(texts::contains)) {
                missing.add(library);
            }
        }

        assertEquals(List.of(), missing);
        assertTrue(
                libraries.containsAll(
                        List.of("logback-core", "protonj2", "slf4j-jdk14", "epona-shaded", "epona-consensus")),
                libraries::toString);
    }

    /** Returns the artifact ids of the jars that hold code of other projects. */
    private static Set<String> libraries(Path home) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : files(home)) {
            names.add(file.getFileName().toString());
            if (file.toString().endsWith(".rar")) {
                try (ZipFile adapter = new ZipFile(file.toFile())) {
                    adapter.stream().map(ZipEntry::getName).forEach(names::add);
                }
            }
        }
        // This one is relocated into the jars of the adapters.
        Set<String> libraries = new TreeSet<>(Set.of("slf4j-jdk14"));
        for (String name : names) {
            if (name.endsWith(".jar") && (!name.startsWith("epona-") || name.matches("epona-(shaded|consensus)-.*"))) {
                libraries.add(name.replaceFirst("-\\d.*", ""));
            }
        }
        return libraries;
    }

    /** Returns the text of all files in a directory, with whitespace normalized. */
    private static String texts(Path directory) throws IOException {
        StringBuilder texts = new StringBuilder();
        for (Path file : Files.isDirectory(directory) ? files(directory) : List.<Path>of()) {
            texts.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return texts.toString().replaceAll("\\s+", " ");
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
