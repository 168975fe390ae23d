package io.epona.system.model;

import io.epona.broker.recovery.compaction.LogLengthLimit;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import io.epona.testing.driver.AdminDriver;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.FaultDriver;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.ModelViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs the model's operations through the real client against broker processes, which fail now and then. */
public final class ProcessDriver implements BrokerDriver, FaultDriver {
    /** All that needs neither control of the broker's clock and disk, nor of single frames. */
    public static final Set<ModelTestFeature> FEATURES = EnumSet.complementOf(EnumSet.of(
            ModelTestFeature.VIRTUAL_TIME,
            ModelTestFeature.CLOCK_JUMPS,
            ModelTestFeature.REDELIVERY_DELAYS,
            ModelTestFeature.AGE_LIMITS,
            ModelTestFeature.FULL_DISK,
            ModelTestFeature.REPLICATION,
            ModelTestFeature.PREFETCH,
            ModelTestFeature.CONNECTION_CONSUMERS,
            ModelTestFeature.CHECKED_TRANSACTIONS,
            ModelTestFeature.DELETION_IN_USE,
            ModelTestFeature.USERS,
            ModelTestFeature.GATEWAYS,
            ModelTestFeature.FAN_OUT,
            ModelTestFeature.MAXIMUM_BODIES));

    private static final int MAX_CRASH_DELAY_US = 3_000;
    private static final int SPARE_SEGMENTS = 12;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ModelBroker broker;
    private final ModelClock clock;
    private final EponaAdmin connection;
    private final JmsClients clients;
    private final JmsAdmin admin;
    private Random random;
    /** Null unless the broker is about to be killed. */
    private CompletableFuture<Void> crash;

    ProcessDriver(BrokerSetup setup, Path parent) {
        this(
                new ProcessBroker(setup, JmsCall.get(() -> Files.createTempDirectory(parent, "run"))),
                setup.isCompressing(),
                setup.busyPollUs());
    }

    /** @param broker is closed with this driver */
    public ProcessDriver(ModelBroker broker, boolean isCompressing) {
        this(broker, isCompressing, 0);
    }

    private ProcessDriver(ModelBroker broker, boolean isCompressing, int busyPollUs) {
        this.broker = broker;
        clock = new ModelClock();
        JmsMessages messages = new JmsMessages();
        connection = JmsCall.get(() -> broker.connectOperator(""));
        clients = new JmsClients(broker, messages, clock, isCompressing, busyPollUs);
        admin = new JmsAdmin(connection, clients.operator().connection, messages, clock);
    }

    @Override
    public ClientDriver clients() {
        return clients;
    }

    @Override
    public AdminDriver admin() {
        return admin;
    }

    @Override
    public FaultDriver faults() {
        return this;
    }

    @Override
    public void beginOperation(long seed) {
        random = new Random(seed);
    }

    private long status(String column) {
        return (Long) admin.rows("status", "").getFirst().get(column);
    }

    @Override
    public void checkHealth() {
        ModelViolation.unless(status("failedRequests") == 0, "request has failed", () -> "see the broker's log");
    }

    @Override
    public long nowMs() {
        return clock.nowMs();
    }

    @Override
    public void setClock(long newNowMs) {
        clock.set(newNowMs);
    }

    @Override
    public void restart(RestartKind how, Set<Integer> lostClients) {
        if (how == RestartKind.RESTORE) {
            broker.restoreFromBackup();
        } else {
            broker.restart(how == RestartKind.GRACEFUL);
        }
        awaitClients();
    }

    private void awaitClients() {
        clients.all().forEach(application -> JmsCall.run(application::roundTrip));
        long deadlineNs = System.nanoTime() + DEADLINE_NS;
        Shards shards = connection.shards();
        while (!shards.addresses().keySet().stream().allMatch(shards::isReachable)) {
            ModelViolation.unless(
                    System.nanoTime() < deadlineNs, "shard stays unreachable", shards.addresses()::toString);
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    @Override
    public void armCrash() {
        if (broker.takesCrash(random)) {
            long delayNs = TimeUnit.MICROSECONDS.toNanos(random.nextInt(MAX_CRASH_DELAY_US));
            crash = CompletableFuture.runAsync(() -> {
                LockSupport.parkNanos(delayNs);
                broker.restart(false);
            });
        }
    }

    @Override
    public boolean disarmCrash() {
        if (crash == null) {
            return false;
        }
        crash.join();
        crash = null;
        awaitClients();
        return true;
    }

    @Override
    public void loseClient(int client) {
        String name = clients.application(client).name;
        Map<String, Object> row = admin.rows("connections", "").stream()
                .filter(each -> name.equals(each.get("name")))
                .findAny()
                .orElseThrow();
        JmsCall.run(() -> connection.closeConnection((String) row.get("connection")));
        clients.reconnect(client);
    }

    @Override
    public void dropSocket(int client) {
        JmsApplication application = clients.application(client);
        application.dropSocket();
        JmsCall.run(application::roundTrip);
    }

    @Override
    public boolean setDiskFull(boolean isFull) {
        throw JmsClients.unsupported(ModelTestFeature.FULL_DISK);
    }

    @Override
    public void checkLogIsBounded(long retainedLength) {
        long deadlineNs = System.nanoTime() + DEADLINE_NS;
        while (status("journalBytes")
                > LogLengthLimit.DEFAULT_AMPLE_FACTOR * (status("journalNeededBytes") + retainedLength)
                        + SPARE_SEGMENTS * status("journalSegmentBytes")) {
            ModelViolation.unless(
                    System.nanoTime() < deadlineNs, "log does not shrink", admin.rows("status", "")::toString);
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    @Override
    public void close() {
        try (broker) {
            clients.all().forEach(application -> JmsCall.run(application::close));
            JmsCall.run(connection::close);
        }
    }
}
