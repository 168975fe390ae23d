package io.epona.system.jvm;

import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Options with which a child JVM starts on less than half the CPU time: the test JVM's choice of JIT compilers, and a
 * class data archive of the jars. The first test JVM that needs the archive builds it, as the launcher does for the
 * product. Thread-safe.
 */
public final class QuickJvm {
    private static final List<String> JARS = entries(true);

    /** The tests' class path, jars first: an archive applies only if its jars are a prefix of the class path. */
    private static final String CLASS_PATH = String.join(
            File.pathSeparator,
            Stream.concat(JARS.stream(), entries(false).stream()).toList());

    /** The database and the transaction manager that the processes of the XA tests load. */
    private static final Pattern XA_JARS = Pattern.compile("(h2|narayana-jta)-[^-]+\\.jar");

    private static final Path DIRECTORY = Path.of("target", "class-archive").toAbsolutePath();

    private QuickJvm() {}

    private static List<String> entries(boolean areJars) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty() && entry.endsWith(".jar") == areJars)
                .toList();
    }

    /** They include the class path, and override an earlier one on the command line. */
    public static synchronized List<String> options() {
        Path archive = DIRECTORY.resolve(key() + ".jsa");
        try {
            Files.createDirectories(DIRECTORY);
            try (FileChannel lock =
                    FileChannel.open(DIRECTORY.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                if (!Files.exists(archive)) {
                    build(archive);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> options = new ArrayList<>(Jdk.jitOptions());
        options.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-cp", CLASS_PATH));
        return options;
    }

    private static String key() {
        List<Long> times =
                JARS.stream().map(jar -> new File(jar).lastModified()).toList();
        return Integer.toHexString(
                Objects.hash(Jdk.tool("java"), Runtime.version().toString(), JARS, times));
    }

    private static void build(Path archive) throws IOException {
        Path work = Files.createTempDirectory(DIRECTORY, "build");
        Path classes = work.resolve("classes");
        Path data = work.resolve("data");
        Path draft = work.resolve("archive");
        run(
                "-XX:DumpLoadedClassList=" + classes,
                "-cp",
                CLASS_PATH,
                "io.epona.server.cli.TrainingRun",
                "classes",
                data.toString());
        Files.write(classes, xaClasses(), StandardOpenOption.APPEND);
        run(
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + draft,
                "-cp",
                String.join(File.pathSeparator, JARS));
        Files.move(draft, archive);
        try (Stream<Path> files = Files.walk(work)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static List<String> xaClasses() throws IOException {
        List<String> names = new ArrayList<>();
        for (String jar : JARS) {
            if (XA_JARS.matcher(new File(jar).getName()).matches()) {
                try (ZipFile zip = new ZipFile(jar)) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.startsWith("META-INF/"))
                            .forEach(name -> names.add(name.substring(0, name.lastIndexOf('.'))));
                }
            }
        }
        return names;
    }

    private static void run(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Jdk.tool("java")));
        command.addAll(Jdk.jitOptions());
        command.addAll(List.of(arguments));
        try {
            CommandResult.run(new ProcessBuilder(command)).requireSuccess();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while building the class archive", e);
        }
    }
}
