package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.BuildVersion;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the chart's pods, with the command, environment, volumes and probes that Helm renders. */
@Full
class HelmReleaseSystemTest {
    private static final String COMMIT_POSITION = "epona_cluster_commit_position_bytes";
    private static final String RESTORE = "Restoring under Helm";

    @TempDir
    private static Path shared;

    private static ContainerImage image;

    @TempDir
    private Path directory;

    @RegisterExtension
    private final ManualSections manual = new ManualSections();

    private final List<String> sent = new ArrayList<>();

    @BeforeAll
    static void prepare() throws Exception {
        image = ContainerImage.unpack(shared);
        SandboxRelease.createSecrets(shared.resolve("secrets"), image);
    }

    private SandboxRelease install(String values) throws Exception {
        return new SandboxRelease(directory, image, shared.resolve("secrets"), values);
    }

    private SandboxRelease installCluster() throws Exception {
        return install("metrics.enabled=true");
    }

    @Test
    void shouldServeAsASingleBrokerAndFailItsProbesWhileFrozen() throws Exception {
        try (SandboxRelease release = install("replicas=1,config=destinations.orders.maxMessages=7")) {
            release.start(0, 10);
            release.awaitReady();
            assertTrue(release.passes(0, "livenessProbe"));
            assertTrue(release.sandbox.isHealthy(release.pod(0)));
            assertTrue(Double.isNaN(release.metric(0, "epona_messages")), "metrics are off by default");
            assertEquals(0, release.client("send queue://orders --count 7").exitCode(), release.sandbox::logs);

            release.sandbox.signal(release.pod(0), "STOP");
            assertFalse(release.passes(0, "readinessProbe"));
            assertFalse(release.sandbox.isHealthy(release.pod(0)));

            release.sandbox.signal(release.pod(0), "CONT");
            release.awaitReady();
            assertEquals(4, release.client("status").exitCode(), "the queue has reached the limit in config");
            assertTrue(release.passes(0, "readinessProbe"));
            release.delete(0);
        }
    }

    @Test
    void shouldServeWithItsLastWorkingSettingsButStayUnready() throws Exception {
        String good = "replicas=1,config=# it's $HOME\ndestinations.orders.maxMessages=7";
        try (SandboxRelease release = install(good)) {
            release.startAll();
            succeed(release, "send queue://orders --count 7");

            for (String bad : List.of(
                    "config=resumeGraceMs=soon",
                    "config=http.port=7667",
                    "javaOptions=-XX:+NoSuchOption",
                    "extraEnv[0].name=EPONA_RESUME_GRACE_MS,extraEnv[0].value=soon")) {
                release.upgrade("replicas=1," + bad);
                fallBack(release, 0);
                assertEquals(4, release.client("status").exitCode(), "the queue has its old limit");
            }

            release.upgrade("replicas=1");
            release.recreate(0);
            release.awaitReady();
            succeed(release, "status");
        }
    }

    @Test
    void shouldTryTheNewSettingsAgainWhenAFallbackEnds() throws Exception {
        try (SandboxRelease release = install("replicas=1")) {
            release.startAll();
            release.upgrade("replicas=1,config=resumeGraceMs=soon");
            fallBack(release, 0);

            release.sandbox.signal(release.pod(0), "KILL");
            release.restartAfterFailure(0);

            assertTrue(release.restartAfterFailure(0).contains("resumeGraceMs"));
        }
    }

    @Test
    void shouldNotFallBackToSettingsWithoutUsers() throws Exception {
        try (SandboxRelease release = install("replicas=1,users.enabled=false")) {
            release.startAll();

            release.upgrade("replicas=1,config=resumeGraceMs=soon");
            release.recreate(0);
            release.restartAfterFailure(0);

            assertTrue(release.restartAfterFailure(0).contains("resumeGraceMs"));
        }
    }

    @Test
    void shouldRequireAShardMapOfShardZeroOnlyOnAnEmptyVolume() throws Exception {
        Path admin = Files.createDirectory(directory.resolve("admin"));
        Files.writeString(admin.resolve("username"), "ops");
        Files.writeString(admin.resolve("password"), "correct horse");
        Path volume = directory.resolve("data-epona-0");
        try (SandboxRelease release = install("replicas=1")) {
            release.startAll();
            release.upgrade("replicas=1,shards=2,users.adminSecret=admin");
            release.recreate(0);
            release.awaitReady();
            String withData = Files.readString(volume.resolve("last-ready-settings"));
            release.delete(0);
            Files.move(volume.resolve("epona-data"), directory.resolve("lost"));
            release.startAll();
            String emptied = Files.readString(volume.resolve("last-ready-settings"));

            assertTrue(withData.contains("EPONA_SHARDS_USER=ops") && !withData.contains("REQUIRED"), withData);
            assertTrue(emptied.contains("EPONA_SHARD_REQUIRED=true"), emptied);
        }
    }

    @Test
    void shouldNotSaveAVariableFromASecret() throws Exception {
        String variable = "replicas=1,extraEnv[0].name=EPONA_RESUME_GRACE_MS,"
                + "extraEnv[0].valueFrom.secretKeyRef.name=grace,extraEnv[0].valueFrom.secretKeyRef.key=ms";
        Files.writeString(Files.createDirectory(directory.resolve("grace")).resolve("ms"), "54321");
        try (SandboxRelease release = install(variable)) {
            release.startAll();

            String saved = Files.readString(directory.resolve("data-epona-0/last-ready-settings"));
            assertTrue(saved.contains("EPONA_PORT") && !saved.contains("54321"), saved);
        }
    }

    @Test
    void shouldKeepTheQuorumWhenTwoPodsGetABadRevision() throws Exception {
        try (SandboxRelease release = install("replicas=3")) {
            release.startAll();

            release.upgrade("config=resumeGraceMs=soon");
            fallBack(release, 2);
            fallBack(release, 1);
            succeed(release, "send queue://orders --count 2");

            release.upgrade("config=resumeGraceMs=9000");
            for (int number = 2; number >= 0; number--) {
                int index = number;
                release.recreate(index);
                release.sandbox.await(() -> release.passes(index, "readinessProbe"), "pod is ready");
            }
            assertEquals(2, browse(release));
        }
    }

    /** As with {@code kubectl apply}, which goes on after the rejected ConfigMap. */
    @Test
    void shouldLoseNothingWhenReplicasChangePastTheGuards() throws Exception {
        try (SandboxRelease release = install("replicas=1")) {
            release.startAll();
            succeed(release, "send queue://orders --count 2");

            release.upgrade("replicas=3");
            for (int index = 1; index < 3; index++) {
                release.start(index, 10 + index);
                release.publish(index);
            }
            release.sandbox.await(() -> release.sandbox.logs().contains("node waits"), "new nodes form no cluster");
            release.recreate(0);
            release.awaitReady();

            release.upgrade("replicas=1");
            release.delete(2);
            release.delete(1);
            release.recreate(0);
            release.restartAfterFailure(0);
            assertEquals(3, release.pod(0).process().exitCode());
            assertTrue(release.sandbox.logs().contains("directory of a cluster node"), release.sandbox::logs);

            release.upgrade("replicas=3");
            release.sandbox.remove(release.pod(0));
            release.startAll();
            assertEquals(2, browse(release));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldKeepItsDataUnderAUserIdThatTheImageDoesNotKnow(int replicas) throws Exception {
        try (SandboxRelease release = install("replicas=" + replicas)) {
            release.startAll();
            succeed(release, "send queue://orders --count 2");

            release.upgrade("arbitraryUserId=true,replicas=" + replicas);
            for (int index = 0; index < replicas; index++) {
                release.recreate(index);
                release.awaitReady();
            }

            succeed(release, "send queue://orders --count 1");
            assertEquals(3, browse(release));
        }
    }

    /** Recreates a pod from a revision on which it fails. */
    private static void fallBack(SandboxRelease release, int index) throws Exception {
        release.recreate(index);
        release.restartAfterFailure(index);
        release.sandbox.await(() -> release.sandbox.isHealthy(release.pod(index)), "broker runs");
        assertFalse(release.passes(index, "readinessProbe"));
    }

    private static int browse(SandboxRelease release) throws Exception {
        return succeed(release, "messages browse queue://orders --json").size();
    }

    @Test
    void shouldBootstrapAndPassARollingUpdateToNewAddresses() throws Exception {
        try (SandboxRelease release = installCluster()) {
            bootstrap(release);
            ShellCommand producer = release.client("send queue://orders");
            for (int index = 2; index >= 0; index--) {
                release.delete(index);
                send(release, producer);
                double committed = release.highest(COMMIT_POSITION);

                release.start(index, 20 + index);
                release.publish(index);
                release.awaitReady();

                assertTrue(release.metric(index, COMMIT_POSITION) >= committed, "a ready pod has caught up");
            }
            assertAllArrive(release, producer);
        }
    }

    @Test
    void shouldServeWithoutAPodThatHasNoNameAndTakeItInLater() throws Exception {
        try (SandboxRelease release = installCluster()) {
            bootstrap(release);
            for (int index = 0; index < 3; index++) {
                release.delete(index);
            }
            release.start(0, 20);
            release.start(2, 22);
            release.publish(0);
            release.publish(2);
            release.awaitReady();
            ShellCommand producer = release.client("send queue://orders");
            send(release, producer);

            release.start(1, 21);
            release.publish(1);
            release.awaitReady();
            // From here on, the quorum needs the latecomer.
            release.delete(0);
            send(release, producer);

            assertAllArrive(release, producer);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Follows("kubernetes.md#" + RESTORE)
    void shouldRestoreABackup(int replicas) throws Exception {
        Files.createSymbolicLink(directory.resolve("epona-" + BuildVersion.text()), image.home());
        Files.writeString(directory.resolve("installed.yaml"), """
                replicas: %d
                image: {repository: epona}
                users: {secret: epona-users}
                tls: {secret: epona-tls}""".formatted(replicas));
        ShellCommand.run(shared, "rm", "-rf", "secrets/backups");
        try (SandboxRelease release = install("replicas=" + replicas)) {
            release.startAll();
            succeed(release, "send queue://orders --count 2");
            succeed(release, "backup /client/backups/epona");
            succeed(release, "send queue://orders --count 1");

            for (int number = 1; number <= 3; number++) {
                release.run(manual.block(RESTORE, number));
            }

            assertEquals(2, browse(release));
        }
    }

    private static List<String> succeed(SandboxRelease release, String command) throws Exception {
        ShellCommand client = release.client(command);
        assertEquals(0, client.exitCode(), () -> client.err() + release.sandbox.logs());
        return client.out();
    }

    /** Each pod starts, and waits without a restart, while the others have no names. */
    private static void bootstrap(SandboxRelease release) throws Exception {
        for (int index = 0; index < 3; index++) {
            release.start(index, 10 + index);
        }
        release.sandbox.await(() -> release.sandbox.logs().contains("node waits"), "a node misses the others");
        for (int index = 0; index < 3; index++) {
            release.publish(index);
            assertTrue(index == 2 || !release.passes(index, "readinessProbe"), "no pod is ready before all are there");
        }
        release.awaitReady();
    }

    /** Sends some messages, and waits until the leader has them all. */
    private void send(SandboxRelease release, ShellCommand producer) throws Exception {
        List<String> lines = IntStream.range(sent.size(), sent.size() + 2_000)
                .mapToObj(number -> "order " + number)
                .toList();
        producer.write(lines);
        sent.addAll(lines);
        release.sandbox.await(() -> release.highest("epona_messages") == sent.size(), "leader has all messages");
    }

    private void assertAllArrive(SandboxRelease release, ShellCommand producer) throws Exception {
        producer.closeInput();
        assertEquals(0, producer.exitCode(), () -> producer.err().toString());
        ShellCommand consumer = release.client("receive queue://orders --timeout 30000 --count " + sent.size());
        assertEquals(0, consumer.exitCode(), () -> consumer.err().toString());
        assertEquals(sent, consumer.out());
    }
}
