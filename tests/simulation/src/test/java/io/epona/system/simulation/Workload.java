package io.epona.system.simulation;

import io.epona.system.simulation.history.History;
import io.epona.system.simulation.history.Work;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** The state that all applications of a trial share. */
final class Workload {
    static final String SHARED_GROUPS = "g";

    /** Large messages take most of a trial's real time. */
    private static final int MAX_LARGE_MESSAGES = 2;

    private static final long NOT_DRAINING = Long.MAX_VALUE;

    final Scenario scenario;
    final VirtualScheduler scheduler;
    final Random random;
    final Observer observer;
    final History history = new History();
    final Placement placement = new Placement();
    final Outages outages = new Outages();
    final AbandonedClients abandoned = new AbandonedClients();
    final JobLedger jobs = new JobLedger(this);
    final SenderLedger senders = new SenderLedger(this);
    /** The asynchronous sends whose listener has not been called, and who has sent them. */
    final Map<Integer, Coroutine> uncompleted = new LinkedHashMap<>();

    private Runnable beforeCall = () -> {};
    private Runnable beforeCommit = () -> {};
    private int largeCount;
    private long drainingSinceNs = NOT_DRAINING;
    private long isolatedUntilNs;
    private long hangsUntilNs;

    Workload(Scenario scenario, VirtualScheduler scheduler, Observer observer) {
        this.scenario = scenario;
        this.scheduler = scheduler;
        this.random = scheduler.random();
        this.observer = observer;
    }

    void setBeforeCall(Runnable task) {
        beforeCall = task;
    }

    /** Announces a call that needs the broker, so that faults hit while there is traffic. */
    void beforeCall() {
        beforeCall.run();
    }

    void setBeforeCommit(Runnable task) {
        beforeCommit = task;
    }

    /** Announces a commit or an acknowledgement, which may span shards. */
    void beforeCommit() {
        beforeCall();
        beforeCommit.run();
    }

    /** Whether an enabled feature is used this time. */
    boolean uses(Feature feature, int oneIn) {
        return scenario.has(feature) && random.nextInt(oneIn) == 0;
    }

    /** Returns the id of a new message. */
    int recordSend(Work work, SendStyle style) {
        List<String> sources =
                style.target().sources().stream().map(Source::label).toList();
        int id = history.send(work, sources, style.survives(scenario.durability()));
        observer.trace("send m" + id + " " + work + " " + style);
        if (style.target() == Target.JOBS) {
            jobs.onSent(id);
        }
        return id;
    }

    /**
     * With shards, puts some messages into groups, which all sessions with the same prefix share.
     *
     * @param isRequired whether this message must get one
     */
    Optional<String> drawGroup(int id, Target target, String prefix, boolean isRequired) {
        if (!isRequired && !uses(Feature.SHARDS, 2)) {
            return Optional.empty();
        }
        String group = prefix + random.nextInt(4);
        history.setGroup(id, target.name(), group);
        observer.trace("group " + group);
        return Optional.of(group);
    }

    int drawMessageLength() {
        if (largeCount < MAX_LARGE_MESSAGES && uses(Feature.LARGE_MESSAGES, 10)) {
            largeCount++;
            return Scenario.MAX_MESSAGE_LENGTH - random.nextInt(Scenario.MAX_MESSAGE_LENGTH / 4);
        }
        return random.nextInt(random.nextInt(20) == 0 ? 40_000 : 300);
    }

    /** Notes that a consumer begins to hang, and returns for how long. */
    long beginHang() {
        long durationNs = VirtualScheduler.ms(Scenario.HANG_MS);
        hangsUntilNs = scheduler.nowNs() + durationNs;
        return durationNs;
    }

    /**
     * A hang is a fault: its unconsumed queue can keep a disk full, and so a poison message from being dead-lettered.
     */
    boolean hasHang() {
        return scheduler.nowNs() < hangsUntilNs;
    }

    /** The faults have ended: from now on consumers acknowledge all that they receive. */
    void startDraining() {
        drainingSinceNs = scheduler.nowNs();
    }

    boolean isDraining() {
        return drainingSinceNs != NOT_DRAINING;
    }

    /** Whether a consumer that has received nothing since this time has waited long enough for any message. */
    boolean isDrained(long idleSinceNs) {
        long transferMs = scenario.has(Feature.SLOW_MACHINE)
                ? 5_000L * Scenario.MAX_MESSAGE_LENGTH / Scenario.SLOW_BYTES_PER_S
                : 0;
        // A message that gateway consumers keep leaving behind waits for up to 16 s.
        long backoffMs = scenario.has(Feature.STOMP) || scenario.has(Feature.AMQP) ? 16_000 : 0;
        long waitNs = VirtualScheduler.ms(3_000 + transferMs + backoffMs);
        long sinceNs = Math.max(Math.max(idleSinceNs, drainingSinceNs), isolatedUntilNs);
        return isDraining() && scheduler.nowNs() - sinceNs > waitNs;
    }

    /** The broker may isolate a redelivery for 5 s, during which the other redeliveries to its process wait. */
    void onRedelivery() {
        isolatedUntilNs = scheduler.nowNs() + VirtualScheduler.ms(5_000);
    }
}
