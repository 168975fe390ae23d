package io.epona.examples;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs a README's command in {@code sh}. There, {@code mvn} is the Maven of this build, with its JDK and settings; it
 * runs the example's tests before the goals that it is given, and fails on compiler warnings. {@code python3} is the
 * system's, if there is one, since no other sees the distribution's packages.
 */
final class ExampleShell {
    private static final String PYTHON =
            Files.isExecutable(Path.of("/usr/bin/python3")) ? "python3() { /usr/bin/python3 \"$@\"; }\n" : "";

    private static final String CHECKS = "-Dmaven.compiler.showWarnings=true -Dmaven.compiler.failOnWarning=true test";

    private ExampleShell() {}

    static boolean succeeds(String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-ec", PYTHON + script)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor() == 0;
    }

    /** Returns the exit code. The test's timeout bounds the wait and kills the processes. */
    static int run(ReadmeCommand command, Path repository, Map<String, String> variables, Path log)
            throws IOException, InterruptedException {
        String maven = mavenCommand(repository) + " " + CHECKS;
        ProcessBuilder builder = new ProcessBuilder(
                        "sh", "-ec", PYTHON + "mvn() { " + maven + " \"$@\"; }\n" + command.script())
                .directory(command.example().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(variables);
        useJavaOfThisBuild(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        return process.waitFor();
    }

    static void useJavaOfThisBuild(Map<String, String> environment) {
        String javaHome = System.getProperty("java.home");
        environment.put("JAVA_HOME", javaHome);
        environment.put("PATH", Path.of(javaHome, "bin") + File.pathSeparator + environment.get("PATH"));
        environment.merge("JDK_JAVA_OPTIONS", System.getProperty("epona.test.jit", ""), (old, jit) -> old + " " + jit);
    }

    /** The Maven of this build with its settings and another local repository, quoted for a shell. */
    static String mavenCommand(Path repository) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("epona.maven.home"), "bin", "mvn").toString(),
                "--batch-mode",
                "--no-snapshot-updates",
                "-Dmaven.repo.local=" + repository));
        addSettings(words, "--settings", "epona.maven.userSettings");
        addSettings(words, "--global-settings", "epona.maven.globalSettings");
        if (Boolean.getBoolean("epona.maven.offline")) {
            words.add("--offline");
        }
        return words.stream().map(ExampleShell::quote).collect(Collectors.joining(" "));
    }

    private static void addSettings(List<String> words, String option, String property) {
        String file = System.getProperty(property, "");
        if (Files.isRegularFile(Path.of(file))) {
            words.addAll(List.of(option, file));
        }
    }

    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
