package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.admin.Shards;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.BackupRequestSender;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.link.ShardListener;
import io.epona.jms.link.SharedClientResources;
import io.epona.protocol.EponaUri;
import io.epona.protocol.report.ReportType;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/**
 * Sets up the shards of a scenario that has them, changes them while the applications run, and checks that nothing
 * stays in doubt.
 */
final class ShardOperator {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    /** Longer than the shards take to resolve a transaction. */
    private static final long RESOLUTION_NS = VirtualScheduler.ms(40_000);

    private static final int MAX_WAITS_FOR_ROOM = 10;
    private static final int THIRD = 2;
    private static final List<List<Integer>> PLACEMENTS =
            List.of(List.of(0), List.of(1), List.of(0, 1), List.of(0, 1), List.of(0, 1));
    private static final List<List<Integer>> WHOLE_PLACEMENTS = List.of(List.of(0), List.of(1));
    private static final List<List<Integer>> LATER_PLACEMENTS =
            List.of(List.of(0), List.of(THIRD), List.of(0, 1), List.of(1, THIRD), List.of(0, 1, THIRD));

    private final Workload workload;
    private final Scenario scenario;
    private final ClientMachine machine;
    private final boolean isSupervised;
    private final List<String> movable = new ArrayList<>();
    private final MoveBystanders bystanders;
    private Coroutine changes;
    private int entryShard;
    private String lastProgress = "";

    private interface Step {
        void run(Shards shards) throws JMSException;
    }

    private interface Command {
        void run(Shards shards, MoveOptions options) throws JMSException;
    }

    ShardOperator(Workload workload, ClientMachine machine, boolean isSupervised) {
        this.isSupervised = isSupervised;
        this.workload = workload;
        this.scenario = workload.scenario;
        this.machine = machine;
        this.bystanders = new MoveBystanders(workload, machine);
    }

    void setUp() {
        operate("set up shards", shards -> {
            shards.add(scenario.address(1), MoveOptions.DEFAULT);
            for (Target target : EnumSet.complementOf(EnumSet.of(Target.CLICKS))) {
                List<Integer> holders =
                        Scenario.oneOf(workload.random, mustBeWhole(target) ? WHOLE_PLACEMENTS : PLACEMENTS);
                String destinations = target == Target.SCANS
                        ? "topic://shop.#"
                        : target.address().replaceFirst("/(\\w+)/", "$1://");
                shards.move(destinations, holders, false, MoveOptions.DEFAULT);
                if (mayMove(target)) {
                    movable.add(destinations);
                    workload.placement.setMovable(target);
                    if (target == Target.SINK || target == Target.NEWS) {
                        workload.placement.setNeedsKeys(target);
                    }
                }
                workload.placement.set(target, movable.contains(destinations) ? List.of(0, 1, THIRD) : holders);
            }
            if (movesJobs()) {
                workload.placement.setMovesWhole(Target.JOBS);
            }
        });
    }

    /** Some trials leave a backlog that nobody consumes whole, for the clients of gateways. */
    private boolean mayMove(Target target) {
        return scenario.has(Feature.SHARD_MOVES)
                && switch (target) {
                    case SOLO -> true;
                    case COMPETED -> scenario.has(Feature.COMPETING_CONSUMERS);
                    case BLOCKING -> scenario.has(Feature.BLOCKING_QUEUE);
                    case REFUSING -> scenario.has(Feature.REFUSING_QUEUE);
                    case SINK -> !mustBeWhole(target) && workload.random.nextInt(4) > 0;
                    case NEWS -> workload.uses(Feature.TOPIC, 2);
                    default -> false;
                };
    }

    /** Makes empty destinations whole on a shard. */
    void place(String destinations, int shard) {
        operate("place", shards -> shards.move(destinations, List.of(shard), false, MoveOptions.DEFAULT));
    }

    /**
     * Sometimes has the applications run on a replaced shard. Later, the history checker would miss the messages that
     * it has lost.
     */
    void replaceOne(List<SimulatedBroker> brokers) {
        if (scenario.has(Feature.SHARD_MOVES) && workload.random.nextBoolean()) {
            int lost = workload.random.nextInt(2);
            brokers.get(lost).loseData();
            entryShard = 1 - lost;
            operate("replace shard", shards -> shards.replace(lost, MoveOptions.DEFAULT));
            workload.observer.count("shard replaced", "shard=" + lost);
            entryShard = 0;
        }
    }

    private boolean movesJobs() {
        return scenario.has(Feature.SHARD_MOVES) && scenario.has(Feature.JOBS);
    }

    /**
     * Only the clients of gateways consume the jobs, and they follow once the move has ended. The history stays behind.
     */
    private void moveJobs() {
        String queue = "queue://" + Source.JOBS.label();
        List<Integer> target = List.of(1 - workload.placement.shardOf(Source.JOBS));
        repeat("queue of gateway clients moved", shards -> {
            Shards.CheckResult partition = shards.checkMove(queue, List.of(0, 1), false);
            for (String refusal : partition.refusals()) {
                workload.observer.count("partition of gateway clients refused", "");
                if (!refusal.matches(".*destination=" + queue + " protocol=(amqp|stomp) .*")) {
                    workload.observer.fail("a move is refused for a consumer that can follow: " + refusal, null);
                }
            }
            shards.move(queue, target, false, options());
            workload.placement.set(Target.JOBS, target);
            List<Map<String, Object>> rows = new ArrayList<>();
            shards.forEachRow(target.getFirst(), ReportType.HISTORY_START.name(), queue, rows::add);
            if (ReportType.HISTORY_START.read(rows.getFirst()).completeFromMs() == 0) {
                workload.observer.fail("history counts as complete after a move: destination=" + queue, null);
            }
        });
    }

    /** The clients of gateways need these. */
    private boolean mustBeWhole(Target target) {
        return target == Target.JOBS || target == Target.SINK && scenario.has(Feature.LARGE_SENDERS);
    }

    void connectBystanders() {
        if (scenario.has(Feature.SHARD_MOVES)) {
            operate("connect bystanders", _ -> bystanders.connect());
        }
    }

    /** Starts the changes. They must end although a moving queue or subscription has no consumer. */
    void start() {
        if (!scenario.has(Feature.SHARD_MOVES)) {
            return;
        }
        movable.add(ParkedWork.DESTINATION);
        movable.add(MoveBystanders.DESTINATIONS);
        bystanders.start();
        changes = Coroutine.start(machine.process(), "shard operator", () -> {
            List<Integer> holders = Scenario.oneOf(workload.random, List.of(List.of(1), List.of(0, 1)));
            repeat(
                    scenario.isHealthy() ? "bystanders moved" : "bystanders moved under faults",
                    shards -> shards.move(MoveBystanders.DESTINATIONS, holders, false, options()));
            if (movesJobs()) {
                moveJobs();
            }
            if (scenario.has(Feature.QUOTAS)) {
                // It keeps a part on shard 0, where it counts together with its user's other destinations.
                repeat(
                        "queue with a quota partitioned",
                        shards -> shards.move(QuotaHolder.DESTINATION, List.of(0, 1), false, options()));
            }
            repeat("shard added", shards -> shards.add(scenario.address(THIRD), options()));
            for (int left = 1 + workload.random.nextInt(4); left > 0; left--) {
                String queue = Scenario.oneOf(workload.random, movable);
                List<Integer> targets = Scenario.oneOf(workload.random, LATER_PLACEMENTS);
                workload.placement.onMove(queue);
                switch (workload.random.nextInt(4)) {
                    case 0 -> abandonMove(queue, targets);
                    case 1 -> cancelMove(queue, targets);
                    default -> repeat("slots moved", shards -> shards.move(queue, targets, false, options()));
                }
                holdForBackup(workload.random.nextInt(THIRD + 1));
                if (workload.random.nextInt(3) == 0) {
                    readdress(workload.random.nextInt(2));
                }
            }
            if (workload.random.nextBoolean()) {
                if (workload.random.nextBoolean()) {
                    abandonDrain();
                }
                repeat("shard drained", shards -> {
                    shards.resume(options());
                    if (shards.addresses().containsKey(THIRD)) {
                        shards.drain(THIRD, options());
                    }
                });
            }
        });
    }

    /** Starts a command that dies in any phase of a move, unless nothing has to move. */
    private void startDying(String outcome, Command command) {
        String phase = Scenario.oneOf(workload.random, List.of("fenced", "closed", "assigned"));
        MoveOptions dying = new MoveOptions(Duration.ofSeconds(20), false, line -> {
            workload.observer.trace(line);
            if (line.endsWith(phase)) {
                throw new CancellationException();
            }
        });
        repeat(outcome, shards -> {
            try {
                command.run(shards, dying);
            } catch (CancellationException _) {
                workload.observer.count("command died", phase);
            }
        });
    }

    private void startMove(String queue, List<Integer> targets) {
        startDying("move started", (shards, dying) -> shards.move(queue, targets, false, dying));
    }

    /** No second drain follows, so only the recorded task can remove the shard. */
    private void abandonDrain() {
        startDying("drain started", (shards, dying) -> {
            if (shards.addresses().containsKey(THIRD)) {
                shards.drain(THIRD, dying);
            }
        });
        boolean mayFillDisk = scenario.faults().contains(Fault.FULL_DISK) || scenario.has(Feature.TINY_DISK);
        repeat("drain ended without its command", shards -> {
            long startNs = workload.scheduler.nowNs();
            while (shards.addresses().containsKey(THIRD)) {
                if (mayFillDisk && workload.scheduler.nowNs() - startNs > RESOLUTION_NS) {
                    // The drain may have backed off from a target that could not take the duplicate ids.
                    shards.drain(THIRD, options());
                } else if (!isSupervised) {
                    shards.resume(options());
                }
                Coroutine.delay(VirtualScheduler.ms(500));
                // Throws if the connection has failed, and would never get the new map.
                shards.status();
            }
        });
    }

    private void abandonMove(String queue, List<Integer> targets) {
        startMove(queue, targets);
        if (!isSupervised) {
            repeat("hold left alone", shards -> {
                if (!queue.equals(MoveBystanders.DESTINATIONS)
                        && shards.status().rules().stream()
                                .anyMatch(rule -> rule.move().contains("assigned"))) {
                    Coroutine.delay(VirtualScheduler.ms(Scenario.OVERDUE_HOLD_MS));
                }
            });
            repeat("move resumed", shards -> shards.resume(options()));
            return;
        }
        repeat("move ended without a command", shards -> {
            while (isChanging(shards.status())) {
                Coroutine.delay(VirtualScheduler.ms(500));
            }
        });
    }

    private static boolean isChanging(ShardStatus status) {
        return status.rules().stream().anyMatch(rule -> !rule.move().isEmpty())
                || status.shards().stream()
                        .anyMatch(shard -> shard.isReachable() && shard.version() != status.version());
    }

    /**
     * The cancel may race with the supervisor, and come too late. However often it is interrupted, it must not undo
     * itself.
     */
    private void cancelMove(String queue, List<Integer> targets) {
        List<List<Integer>> before = new ArrayList<>();
        repeat("placement read", shards -> {
            shards.resume(options());
            before.add(shards.status().rules().stream()
                    .filter(rule -> rule.destinations().equals(queue))
                    .map(ShardStatus.Rule::shards)
                    .findFirst()
                    .orElse(List.of(0)));
        });
        startMove(queue, targets);
        Coroutine.delay(VirtualScheduler.ms(Scenario.oneOf(workload.random, List.of(0, 0, 1_000, 6_000))));
        repeat("cancel ended", shards -> {
            try {
                List<Integer> after = shards.cancel(options()).shards();
                if (!after.equals(before.getFirst())) {
                    workload.observer.fail("cancel has left other shards: before=" + before + " after=" + after, null);
                }
                workload.observer.count("move cancelled", "");
            } catch (JMSException e) {
                if (!e.getMessage().contains("no move is in progress")) {
                    throw e;
                }
            }
        });
    }

    /** The simulated network tells brokers apart by port, so any loopback address leads to the shard. */
    private void readdress(int shard) {
        String address = scenario.address(shard).replace("127.0.0.1", "127.0.0." + (2 + workload.random.nextInt(9)));
        repeat("shard readdressed", shards -> shards.readdress(Map.of(shard, address)));
    }

    /** Has a shard withhold its output as for a backup. It is a fault if that is too slow or dies. */
    private void holdForBackup(int shard) {
        ResumableConnection link = null;
        try {
            link = connectForBackup(scenario, scenario.uri(shard, ""), machine);
            link.handshake("");
            BackupRequestSender backup = new BackupRequestSender(link);
            long snapshot = backup.begin(true).id();
            boolean isFaulty = !scenario.isHealthy();
            long holdMs = isFaulty ? Scenario.oneOf(workload.random, List.of(1, 200, 3_000)) : 20;
            if (isFaulty) {
                workload.outages.add(workload.scheduler.nowMs(), holdMs);
            }
            Coroutine.delay(VirtualScheduler.ms(holdMs));
            if (!isFaulty || workload.random.nextBoolean()) {
                backup.endHold(snapshot);
                backup.end(snapshot);
                workload.observer.count("backup hold ended", "");
            }
        } catch (JMSException e) {
            workload.observer.trace("backup failed " + e.getMessage());
        }
        if (link != null) {
            link.close();
        }
    }

    /** The caller does the handshake. */
    static ResumableConnection connectForBackup(Scenario scenario, String uri, ClientMachine machine)
            throws JMSException {
        return ResumableConnection.connect(
                new BrokerUriAndCredentials(
                        EponaUri.parse(uri), scenario.accounts().credentials(Login.BACKUP)),
                new SharedClientResources(machine.newPlatform()),
                ShardListener.NONE,
                _ -> {});
    }

    /** A short timeout interrupts the change while it waits. */
    private MoveOptions options() {
        return new MoveOptions(
                Duration.ofMillis(Scenario.oneOf(workload.random, List.of(20, 1_000, 20_000))), false, line -> {
                    workload.observer.trace(line);
                    workload.beforeCall();
                });
    }

    private void repeat(String outcome, Step step) {
        while (true) {
            Coroutine.delay(workload.random.nextLong(VirtualScheduler.ms(300)));
            try {
                run(step);
                workload.observer.count(outcome, "");
                lastProgress = outcome;
                return;
            } catch (JMSException e) {
                workload.observer.count("move interrupted", e.getMessage());
                lastProgress = e.getMessage();
            }
        }
    }

    private void run(Step step) throws JMSException {
        // Not closed in a finally block: that would also run when the trial ends.
        EponaAdmin admin = SimulatedAdmins.connect(
                scenario.uri(entryShard, ""), scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
        try {
            step.run(admin.shards());
        } catch (JMSException e) {
            admin.close();
            throw e;
        }
        admin.close();
    }

    /**
     * Runs until the changes are complete, and the shards have resolved all that the faults have left in doubt.
     *
     * @param makeRoom consumes the backlogs that no application does, for which a move's target may have no room
     */
    void finish(Runnable makeRoom) {
        for (int left = changes == null || scenario.hasRoom() ? 0 : MAX_WAITS_FOR_ROOM;
                left > 0 && !workload.scheduler.runUntil(changes::isOver, RESOLUTION_NS);
                left--) {
            makeRoom.run();
        }
        if (changes != null && !workload.scheduler.runUntil(changes::isOver, TIMEOUT_NS)) {
            throw changes.stuck("change of the shards does not end after the faults have: last=" + lastProgress);
        } else if (changes != null) {
            operate("check bystanders", _ -> bystanders.check());
        }
        operate(
                "await resolution",
                shards -> await(() -> shards.status().shards().stream()
                        .filter(shard -> shard.inDoubt() > 0)
                        .toList()));
    }

    /** Fails if a shard has any message, transaction or pinned outcome left. */
    void checkEmpty() {
        operate(
                "check shards",
                shards -> await(() -> {
                    List<Object> rows = new ArrayList<>();
                    for (int shard : shards.addresses().keySet()) {
                        shards.forEachRow(shard, "shardBacklog", "", rows::add);
                    }
                    return rows;
                }));
    }

    private void await(Callable<List<?>> remains) {
        long startNs = workload.scheduler.nowNs();
        try {
            for (List<?> left = remains.call(); !left.isEmpty(); left = remains.call()) {
                assertTrue(workload.scheduler.nowNs() - startNs < RESOLUTION_NS, "not resolved: " + left);
                Coroutine.delay(VirtualScheduler.ms(500));
            }
        } catch (Exception e) {
            throw new AssertionError("shards cannot be read", e);
        }
        if (workload.scheduler.nowNs() - startNs > VirtualScheduler.ms(2_000)) {
            workload.observer.count("resolved in doubt", "");
        }
    }

    private void operate(String name, Step step) {
        if (scenario.has(Feature.SHARDS)) {
            Coroutine thread = Coroutine.start(machine.process(), name, () -> run(step));
            if (!workload.scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
                throw thread.stuck("call does not end without a fault");
            }
        }
    }
}
