package io.epona.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Sums up the Surefire and Failsafe reports of all modules: the slowest classes, skipped and failed tests, and the totals. */
public final class TestSummary {
    private static final int SLOWEST_COUNT = 10;
    private static final int MODULE_DEPTH = 2;

    private final List<ClassTime> classes = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();
    private int passedCount;

    private record ClassTime(String name, double seconds) {}

    private TestSummary() {}

    /** Arguments: the project's root, and the start of the build in ISO 8601. */
    public static void main(String[] arguments) throws Exception {
        TestSummary summary = read(Path.of(arguments[0]), Instant.parse(arguments[1]));
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        summary.lines().forEach(out::println);
    }

    /** Ignores the reports of earlier builds. */
    static TestSummary read(Path root, Instant buildStart)
            throws IOException, SAXException, ParserConfigurationException {
        TestSummary summary = new TestSummary();
        for (Path directory : reportDirectories(root)) {
            try (DirectoryStream<Path> reports = Files.newDirectoryStream(directory, "TEST-*.xml")) {
                for (Path report : reports) {
                    if (!Files.getLastModifiedTime(report).toInstant().isBefore(buildStart)) {
                        summary.add(DocumentBuilderFactory.newDefaultInstance()
                                .newDocumentBuilder()
                                .parse(report.toFile())
                                .getDocumentElement());
                    }
                }
            }
        }
        return summary;
    }

    private static List<Path> reportDirectories(Path root) throws IOException {
        try (Stream<Path> modules = Files.walk(root, MODULE_DEPTH)) {
            return modules.map(module -> module.resolve("target/surefire-reports"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    /** Counts elements, because the totals in a report's attributes leave out nested classes. */
    private void add(Element suite) {
        classes.add(new ClassTime(suite.getAttribute("name"), Double.parseDouble(suite.getAttribute("time"))));
        NodeList tests = suite.getElementsByTagName("testcase");
        for (int i = 0; i < tests.getLength(); i++) {
            Element test = (Element) tests.item(i);
            String name = test.getAttribute("classname") + "." + test.getAttribute("name");
            if (child(test, "failure") != null || child(test, "error") != null) {
                failed.add("failed: " + name);
            } else if (child(test, "skipped") != null) {
                skipped.add("skipped: " + name + ": " + reason(child(test, "skipped")));
            } else {
                passedCount++;
            }
        }
    }

    private static Element child(Element parent, String name) {
        return (Element) parent.getElementsByTagName(name).item(0);
    }

    /** A condition gives its reason as an attribute, a failed assumption as the first line of a stack trace. */
    private static String reason(Element skip) {
        String text = skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
        return text.strip().lines().findFirst().orElse("no reason given").replaceFirst(".*Assumption failed: ", "");
    }

    /** Nothing if no test has run. */
    List<String> lines() {
        if (classes.isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(List.of("Slowest test classes:"));
        classes.stream()
                .sorted(Comparator.comparingDouble(ClassTime::seconds).reversed())
                .limit(SLOWEST_COUNT)
                .forEach(each -> lines.add(String.format(Locale.ROOT, "%6.0f s  %s", each.seconds(), each.name())));
        skipped.stream().sorted().forEach(lines::add);
        failed.stream().sorted().forEach(lines::add);
        lines.add(passedCount + " passed, " + failed.size() + " failed, " + skipped.size() + " skipped");
        return lines;
    }
}
