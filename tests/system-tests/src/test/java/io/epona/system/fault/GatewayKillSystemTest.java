package io.epona.system.fault;

import io.epona.demo.ConditionPoller;
import io.epona.demo.GatewayLedgerLoad;
import io.epona.demo.GatewayLedgerLoad.Protocol;
import io.epona.harness.Ports;
import io.epona.server.cli.CliProcess;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import io.epona.testing.production.ProductionConditions;
import io.epona.testing.production.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills a broker, and a cluster's leader, at random moments under the load of AMQP or STOMP clients, and checks their
 * ledger.
 */
@Full
class GatewayKillSystemTest {
    private static final int KILLS = Soak.IS_ON ? 500 : 2;
    private static final int LEADER_KILLS = Math.max(1, KILLS / 2);
    private static final int MAX_LOAD_MS = 200;
    private static final int HEARTBEAT_TIMEOUT_MS = 1_000;

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    private SmallDisk disk;
    private CliProcess broker;

    @AfterEach
    void endBroker() throws IOException {
        if (broker != null) {
            broker.close();
            disk.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryGuaranteeWhenTheBrokerIsKilled(Protocol protocol, TestReporter reporter) throws Exception {
        int port = Ports.next();
        Path data = directory.resolve("data");
        List<String> lines = new ArrayList<>(ProductionConditions.configLines());
        lines.addAll(List.of(
                "port=" + Ports.next(),
                protocol.name().toLowerCase(Locale.ROOT) + ".port=" + port,
                "http.port=-1",
                "journal.segmentLength=262144"));
        Path config = Files.write(directory.resolve("epona.properties"), lines);
        String[] command = {"run", "--config", config.toString(), "--data", data.toString()};
        disk = SmallDisk.mount(data, ProductionConditions.DISK_SIZE);
        broker = CliProcess.startOn(disk, command);
        try (GatewayLedgerLoad load = new GatewayLedgerLoad(protocol, broker.awaitReady(), List.of(port), true)) {
            for (int kill = 0; kill < KILLS; kill++) {
                work(load);
                load.beginOutage();
                broker.close();
                broker = CliProcess.startOn(disk, command);
                broker.awaitReady();
            }
            work(load);
            reporter.publishEntry("totals", load.finish());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryGuaranteeWhenTheLeaderIsKilled(Protocol protocol, TestReporter reporter) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, false)) {
            List<Integer> ports = new ArrayList<>();
            for (ClusterNodeProcess node : cluster.nodes) {
                ports.add(Ports.next());
                List<String> command =
                        new ArrayList<>(List.of("env", "EPONA_" + protocol + "_PORT=" + ports.get(node.number)));
                command.addAll(cluster.java(node, QuickJvm.options()));
                node.install(command);
            }
            cluster.start(HEARTBEAT_TIMEOUT_MS, false);
            cluster.awaitRejoin();
            try (GatewayLedgerLoad load = new GatewayLedgerLoad(protocol, cluster.uri(), ports, false)) {
                for (int kill = 0; kill < LEADER_KILLS; kill++) {
                    work(load);
                    load.beginOutage();
                    cluster.leader().kill();
                    cluster.leader().start();
                    cluster.awaitRejoin();
                }
                work(load);
                reporter.publishEntry("totals", load.finish());
            }
            cluster.checkLogs();
        }
    }

    private void work(GatewayLedgerLoad load) throws InterruptedException {
        load.awaitProgress();
        ConditionPoller.await(() -> false, random.nextInt(MAX_LOAD_MS));
    }
}
