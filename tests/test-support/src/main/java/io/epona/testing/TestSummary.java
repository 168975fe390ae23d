package io.epona.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Sums up the Surefire and Failsafe reports of all modules: the slowest classes, skipped and failed tests, and the
 * totals.
 */
public final class TestSummary {
    private static final int SLOWEST_COUNT = 10;
    private static final int MODULE_DEPTH = 2;

    private final Set<String> classes = new HashSet<>();
    private final List<ClassTime> times = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();
    private final List<String> tiers = new ArrayList<>();
    private int passedCount;

    private TestSummary() {}

    /**
     * Arguments: the project's root, the start of the build in ISO 8601, and the tiers that have run. In
     * {@code --tiers=verify:600,extended}, the first took 600 seconds, and the second has run since the start.
     */
    public static void main(String[] arguments) throws Exception {
        Instant start = Instant.parse(arguments[1]);
        TestSummary summary = read(Path.of(arguments[0]), start);
        summary.addTiers(
                arguments[2].replace("--tiers=", ""),
                Duration.between(start, Clock.systemUTC().instant()));
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        summary.lines().forEach(out::println);
    }

    /** Ignores the reports of earlier builds. */
    static TestSummary read(Path root, Instant buildStart)
            throws IOException, SAXException, ParserConfigurationException {
        TestSummary summary = new TestSummary();
        for (Path directory : reportDirectories(root)) {
            for (Path report : writtenSince(buildStart, directory, "TEST-*.xml")) {
                summary.add(DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(report.toFile())
                        .getDocumentElement());
            }
            for (Path file : writtenSince(buildStart, directory, ClassTime.FILES)) {
                summary.times.addAll(ClassTime.read(file));
            }
        }
        return summary;
    }

    /** The extended tests have their own directory, since a class may have tests in both tiers. */
    private static List<Path> reportDirectories(Path root) throws IOException {
        try (Stream<Path> modules = Files.walk(root, MODULE_DEPTH)) {
            return modules.map(module -> module.resolve("target/surefire-reports"))
                    .flatMap(reports -> Stream.of(reports, reports.resolve("extended")))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    private static List<Path> writtenSince(Instant start, Path directory, String glob) throws IOException {
        List<Path> written = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                if (!Files.getLastModifiedTime(file).toInstant().isBefore(start)) {
                    written.add(file);
                }
            }
        }
        return written;
    }

    void addTiers(String list, Duration sinceStart) {
        for (String tier : list.split(",")) {
            if (!tier.isEmpty()) {
                String[] fields = tier.split(":");
                Duration elapsed = fields.length == 1 ? sinceStart : Duration.ofSeconds(Long.parseLong(fields[1]));
                tiers.add(Tier.named(fields[0]).report(elapsed));
            }
        }
    }

    /** Counts elements, because the totals in a report's attributes leave out nested classes. */
    private void add(Element suite) {
        classes.add(suite.getAttribute("name").replaceFirst("\\(.*", ""));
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

    /** Leaves out classes without a report, which another test has launched and has been charged for. */
    List<ClassTime> times() {
        return times.stream().filter(time -> classes.contains(time.name())).toList();
    }

    /** Nothing if no test has run. */
    List<String> lines() {
        if (classes.isEmpty()) {
            return List.of();
        }
        List<String> lines =
                new ArrayList<>(List.of("Slowest test classes, with the CPU time of all their processes:"));
        times().stream()
                .sorted(Comparator.comparingLong(ClassTime::elapsedMs).reversed())
                .limit(SLOWEST_COUNT)
                .forEach(time -> lines.add(line(time)));
        lines.add(line(new ClassTime(
                "all classes",
                times().stream().mapToLong(ClassTime::elapsedMs).sum(),
                times().stream().mapToLong(ClassTime::cpuMs).sum())));
        skipped.stream().sorted().forEach(lines::add);
        failed.stream().sorted().forEach(lines::add);
        lines.addAll(tiers);
        lines.add(passedCount + " passed, " + failed.size() + " failed, " + skipped.size() + " skipped");
        return lines;
    }

    private static String line(ClassTime time) {
        return String.format(
                Locale.ROOT, "%6.0f s %5.0f s CPU  %s", time.elapsedMs() / 1e3, time.cpuMs() / 1e3, time.name());
    }
}
