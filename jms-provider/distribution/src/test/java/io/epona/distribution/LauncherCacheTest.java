package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.demo.ConditionPoller;
import io.epona.testing.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the installed launcher fills and uses its cache, with a Java that only writes and prints what it is told to. */
@Extended
class LauncherCacheTest {
    /** A training waits while the file "hold" exists, and fails if "fail" does. */
    private static final String JAVA = """
            #!/bin/sh
            home=${0%/jdk/*}
            for word; do
                case $word in
                    -XX:AOTMode=record)
                        echo "$$ $(nice) $EPONA_PORT$NOTIFY_SOCKET" >>"$home/trainings"
                        while [ -e "$home/hold" ]; do sleep 0.05; done
                        [ ! -e "$home/fail" ] || exit 1 ;;
                    -XX:AOTMode=create) echo classes >aot ;;
                    -Xshare:dump) echo classes >jsa ;;
                    @*) cat "${word#@}" ;;
                    *) echo "$word" ;;
                esac
            done
            """;

    private static final String CACHE = "-XX:AOTCache=";

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws Exception {
        ShellCommand.assumeInstalled("sh");
        Files.writeString(Files.createDirectories(home.resolve("jdk/bin")).resolve("java"), JAVA);
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25.0.3\"\n");
        run("cp -R '%s' lib; mkdir bin; mv lib/epona bin; chmod +x bin/epona jdk/bin/java; echo 1 >lib/epona-server.jar"
                .formatted(Path.of("src/main/launcher").toAbsolutePath()));
    }

    private String run(String script) throws Exception {
        return String.join("\n", ShellCommand.run(home, "sh", "-ec", "export JAVA_HOME=$PWD/jdk\n" + script));
    }

    private List<String> trainings() {
        Path file = home.resolve("trainings");
        return Files.exists(file) ? assertDoesNotThrow(() -> Files.readAllLines(file)) : List.of();
    }

    private void startHeldTraining() throws Exception {
        assumeTrue(run(". lib/jvm.sh; ! has_spare_resources || echo yes").equals("yes"), "too little memory");
        // The pipe ends only if the training does not hold it.
        run("touch hold; EPONA_PORT=1 NOTIFY_SOCKET=x bin/epona status 2>&1 3>&1 | cat");
        assertTrue(ConditionPoller.await(() -> !trainings().isEmpty(), 60_000));
    }

    private void awaitUnlocked() throws InterruptedException {
        assertTrue(ConditionPoller.await(() -> !Files.isSymbolicLink(home.resolve("cache/lock")), 60_000));
    }

    @Test
    void shouldTrainOnceInTheBackgroundAtLowPriorityAndWithoutTheVariables() throws Exception {
        startHeldTraining();
        assertFalse(run("bin/epona run").contains(CACHE));

        run("rm hold");
        awaitUnlocked();

        assertTrue(run("bin/epona run").contains(CACHE));
        assertTrue(String.join("\n", trainings()).matches("\\d+ 19 "), trainings()::toString);
    }

    @Test
    void shouldLeaveNothingOfATrainingThatIsStopped() throws Exception {
        startHeldTraining();

        run("kill $(readlink cache/lock)");
        awaitUnlocked();

        assertEquals("started", run("ls cache | grep -v jsa"));
        assertTrue(ProcessHandle.of(Long.parseLong(trainings().getFirst().split(" ")[0]))
                .isEmpty());
    }

    @Test
    void shouldClearWhatAKilledTrainingHasLeft() throws Exception {
        run("mkdir -p cache/training.left; ln -s $(sh -c 'echo $$') cache/lock; bin/epona --fill-cache");

        assertEquals("", run("find cache -name lock -o -name 'training.*'"));
    }

    @Test
    void shouldKeepAUsableCache() throws Exception {
        run("bin/epona --fill-cache; bin/epona --fill-cache");

        assertEquals(1, trainings().size());
    }

    @Test
    void shouldNeitherUseNorSoonReplaceTheCacheOfAChangedJar() throws Exception {
        String output = run("bin/epona --fill-cache; echo 2 >lib/epona-server.jar; bin/epona run");

        assertFalse(output.contains(CACHE), output);
        assertEquals(1, trainings().size());
    }

    @Test
    void shouldReportAFailedTrainingOnlyToWhoeverAskedForIt() throws Exception {
        assertTrue(run("touch fail; ! bin/epona --fill-cache 2>&1").contains("the training run has failed"));

        assertEquals("", run("rm cache/started; bin/epona run 2>&1 >/dev/null; find cache -name started"));
    }

    @Test
    void shouldSayNothingOfACacheThatCannotBeWritten() throws Exception {
        assertEquals("", run("touch cache; bin/epona run 2>&1 >/dev/null; bin/epona perf 2>&1 >/dev/null"));
    }

    @Test
    void shouldLeaveOutTheCacheForOptionsThatConflictWithIt() throws Exception {
        run("bin/epona --fill-cache");

        assertTrue(
                run("EPONA_JAVA_OPTS='-Xmx2g -XX:+UseSerialGC' bin/epona run").contains(CACHE));
        for (String option : List.of("-Xshare:off", "-javaagent:a.jar", "-Dcom.sun.management.jmxremote")) {
            assertFalse(run("EPONA_JAVA_OPTS=" + option + " bin/epona run").contains(CACHE), option);
        }
        assertFalse(run("JAVA_TOOL_OPTIONS=-Xshare:auto bin/epona run").contains(CACHE));
    }

    @Test
    void shouldLimitOnlyBriefCommandsToTheFirstCompiler() throws Exception {
        assertTrue(run("touch cache; bin/epona status").contains("TieredStopAtLevel=1"));
        assertFalse(run("bin/epona run; bin/epona send; bin/epona demo").contains("TieredStopAtLevel"));
    }
}
