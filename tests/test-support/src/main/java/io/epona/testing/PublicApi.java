package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.tdk.signaturetest.Setup;
import com.sun.tdk.signaturetest.SignatureTest;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares a module's public classes with their recorded signatures. It runs in the module's test JVM, since SigTest
 * has static state and Maven builds modules in parallel.
 */
public final class PublicApi {
    /** An export to all modules, unless a comment on its line says that it is internal. */
    private static final Pattern EXPORT = Pattern.compile("exports ([\\w.]+);(?! // Internal)");

    /** SigTest's lines for fields and classes that are not public. */
    private static final Pattern HIDDEN = Pattern.compile("(?m)^(hfds|hcls) .*\n");

    private final List<String> sources;
    private final String classPath;
    private final Path recorded;

    /** @param sources each is a file, such as {@code a/b/C.java}, or has a wildcard in place of the class */
    PublicApi(List<String> sources, String classPath, Path recorded) {
        this.sources = sources;
        this.classPath = classPath;
        this.recorded = recorded;
    }

    /**
     * Checks the sources that the module's POM names in {@code epona.api}. {@code -Depona.api.write} records additions.
     */
    public static void checkModule(Path scratch) throws IOException {
        PublicApi api = new PublicApi(
                List.of(System.getProperty("epona.api").split(",")),
                System.getProperty("java.class.path"),
                Path.of(System.getProperty("epona.api.signatures")));
        api.checkExports(Path.of("src/main/module/module-info.java"));
        api.check(scratch, System.getProperty("epona.api.write") != null);
    }

    void checkExports(Path descriptor) throws IOException {
        if (Files.exists(descriptor)) {
            List<String> missing = EXPORT.matcher(Files.readString(descriptor))
                    .results()
                    .map(export -> export.group(1).replace('.', '/') + "/*.java")
                    .filter(source ->
                            sources.stream().noneMatch(named -> source.equals(named.replaceFirst("[^/]+$", "*.java"))))
                    .toList();
            assertEquals(List.of(), missing, "exported packages are missing from epona.api in the POM");
        }
    }

    /** An incompatible change fails even when recording, so it cannot be recorded by accident. */
    void check(Path scratch, boolean isRecording) throws IOException {
        String before = Files.exists(recorded) ? read(recorded) : "";
        String now = generate(scratch.resolve("current.sig"));
        if (now.equals(before)) {
            return;
        }
        if (!before.isEmpty()) {
            checkCompatibility();
        }
        List<String> recordedClasses = List.of(before.split("\n\n"));
        List<String> changed = Pattern.compile("\n\n")
                .splitAsStream(now)
                .filter(signatures -> !recordedClasses.contains(signatures))
                .flatMap(signatures -> signatures.lines().limit(1))
                .toList();
        assertTrue(isRecording, "public API is not recorded; hide it, or run with -Depona.api.write: " + changed);
        Files.writeString(recorded, now);
    }

    private String generate(Path file) throws IOException {
        StringWriter report = new StringWriter();
        Setup setup = new Setup();
        setup.run(arguments(file, "-ErrorAll"), new PrintWriter(report), null);
        assertTrue(setup.isPassed(), () -> setup + "\n" + report);
        return HIDDEN.matcher(read(file)).replaceAll("");
    }

    private void checkCompatibility() {
        StringWriter report = new StringWriter();
        SignatureTest test = new SignatureTest();
        test.run(arguments(recorded, "-Backward"), new PrintWriter(report), null);
        assertTrue(test.isPassed(), () -> "public API has an incompatible change: " + report);
    }

    private String[] arguments(Path file, String mode) {
        List<String> arguments = new ArrayList<>(List.of("-FileName", file.toString(), "-Static", mode));
        arguments.addAll(List.of("-ApiVersion", "1.0", "-BootCP", "17", "-Classpath", classPathWithoutTests()));
        for (String source : sources) {
            String name = source.replaceFirst("(/\\*)?\\.java$", "").replace('/', '.');
            if (source.contains("*")) {
                arguments.addAll(List.of("-PackageWithoutSubpackages", name));
            } else {
                addClass(assertDoesNotThrow(() -> Class.forName(name)), arguments);
            }
        }
        return arguments.toArray(String[]::new);
    }

    /** SigTest accepts a class in place of a package, but then leaves out its nested classes. */
    private static void addClass(Class<?> type, List<String> arguments) {
        arguments.addAll(List.of("-Package", type.getName()));
        for (Class<?> nested : type.getDeclaredClasses()) {
            addClass(nested, arguments);
        }
    }

    /** Tests share the packages of the API. */
    private String classPathWithoutTests() {
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(classPath)
                .filter(entry -> !entry.endsWith("test-classes"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }
}
