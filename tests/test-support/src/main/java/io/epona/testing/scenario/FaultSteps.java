package io.epona.testing.scenario;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.ModelMessageCopy;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Time, crashes, lost clients and a full disk. */
final class FaultSteps {
    private static final int FULL_DISK_STEPS = 8;
    private static final int MAX_RECOVERIES = 10;

    private FaultSteps() {}

    static void setClock(TrialContext trial, long nowMs) {
        trial.note("set the clock to " + nowMs);
        trial.faults.setClock(nowMs);
    }

    /** A minute at most, so that a schedule is due once. */
    static void passTime(TrialContext trial) {
        passTime(trial, trial.pick(List.of(1, 1, 2, 3, 7, 30, 60)));
    }

    static void passTime(TrialContext trial, int seconds) {
        long nowMs = (trial.faults.nowMs() / 1_000 + seconds) * 1_000;
        trial.ticksMs.add(nowMs);
        trial.crashable(false, () -> {
            setClock(trial, nowMs);
            return null;
        });
        trial.model.setClock(nowMs);
    }

    /** Steps the clock. Nothing may happen twice, or be lost, and expiry and delays follow the new time. */
    static void stepClock(TrialContext trial) {
        long stepMs = trial.pick(List.of(1_000L, 90_000L, 86_400_000L));
        if (!isArrivalTimeUsed(trial)) {
            stepClockForGood(trial, stepMs);
        } else if (!trial.model.hasAgeLimit()) {
            // Messages age by the monotonic clock meanwhile, which the model does not have.
            setClockBackBriefly(trial, stepMs);
        }
    }

    /**
     * The manual gives only bounds for the arrival time of a message that is sent while numbers are ahead of the clock.
     */
    private static boolean isArrivalTimeUsed(TrialContext trial) {
        boolean isOrderedByArrival = trial.has(ModelTestFeature.COUNT_LIMITS)
                || trial.has(ModelTestFeature.BYTE_LIMITS)
                || trial.has(ModelTestFeature.LAST_VALUES);
        return trial.has(ModelTestFeature.AGE_LIMITS)
                || trial.has(ModelTestFeature.HISTORY)
                || isOrderedByArrival && trial.has(ModelTestFeature.DELAYS);
    }

    /** The trial goes on with the new time. */
    private static void stepClockForGood(TrialContext trial, long stepMs) {
        // A schedule would fire for every minute of the step.
        if (trial.oneIn(3) && !trial.has(ModelTestFeature.SCHEDULES)) {
            passTime(trial, (int) (stepMs / 1_000));
            return;
        }
        long nowMs = trial.faults.nowMs() - stepMs;
        // The manual leaves open whether a message that has been due waits again.
        if (!trial.model.wasAnyReleasedAfter(nowMs)) {
            setClock(trial, nowMs);
            trial.model.setClock(nowMs);
        }
    }

    /**
     * Each recovery while the numbers are ahead of the clock skips another minute, and a crash may be followed by
     * several.
     */
    private static void passSkipsOfCrash(TrialContext trial) {
        for (int i = 0; i < MAX_RECOVERIES; i++) {
            trial.verify();
            if (trial.has(ModelTestFeature.SCHEDULES)) {
                // The numbers of scheduled messages may be ahead of this time, so it is no exact bound for a replay.
                trial.ticksMs.remove(trial.ticksMs.size() - 1);
            }
            long nowMs = trial.faults.nowMs() + 60_000;
            trial.ticksMs.add(nowMs);
            setClock(trial, nowMs);
            trial.model.setClock(nowMs);
        }
    }

    /** The clock is wrong for a while, perhaps through a restart. */
    private static void setClockBackBriefly(TrialContext trial, long stepMs) {
        long nowMs = trial.faults.nowMs();
        setClock(trial, nowMs - stepMs);
        // A broker that starts with this clock would have messages wait again that were due.
        boolean isRestarted = trial.has(ModelTestFeature.RESTARTS)
                && trial.oneIn(2)
                && trial.mayRestart()
                && !trial.model.hasDueTimes();
        if (isRestarted) {
            trial.note("restart");
            trial.faults.restart(RestartKind.KILL, Set.of());
            trial.onRestart(Set.of());
        }
        setClock(trial, nowMs + (isRestarted ? 30 : 0));
        // The broker has skipped up to a minute of numbers, which the clock passes before the next message arrives.
        if (isRestarted) {
            trial.verify();
            passTime(trial, 1);
            boolean hasCrashed = trial.hasCrashed();
            trial.verify();
            passTime(trial, 60);
            if (hasCrashed || trial.hasCrashed()) {
                passSkipsOfCrash(trial);
            }
        }
    }

    static void restart(TrialContext trial) {
        Set<Integer> lost = new TreeSet<>();
        // A real broker would wait for them for the whole grace period.
        if (trial.has(ModelTestFeature.CLIENT_FAILURES) && trial.has(ModelTestFeature.VIRTUAL_TIME)) {
            IntStream.range(0, ModelSessionId.CLIENTS)
                    .filter(client -> trial.oneIn(4))
                    .forEach(lost::add);
        }
        restartOrPromote(trial, trial.pick(List.of(RestartKind.values())), lost);
    }

    static void restartOrPromote(TrialContext trial, RestartKind how, Set<Integer> lostClients) {
        if (trial.mayRestart() && trial.faults.tryPromotion(how)) {
            trial.note("promote the standby after " + how);
            trial.model.promote();
        } else {
            restart(trial, how, lostClients);
        }
    }

    static void restart(TrialContext trial, RestartKind how, Set<Integer> lostClients) {
        if (trial.mayRestart()) {
            trial.note("restart " + how + (lostClients.isEmpty() ? "" : " without clients " + lostClients));
            trial.faults.restart(how, lostClients);
            trial.onRestart(lostClients);
        }
    }

    static void dropSocket(TrialContext trial) {
        int client = trial.random.nextInt(ModelSessionId.CLIENTS);
        trial.note("drop the socket of client " + client);
        trial.faults.dropSocket(client);
        trial.model.resume(client);
    }

    static void loseClient(TrialContext trial) {
        int client = trial.random.nextInt(ModelSessionId.CLIENTS);
        trial.note("lose client " + client);
        trial.faults.loseClient(client);
        trial.model.replaceClient(client);
    }

    /** While the disk is full, sends may be rejected, and consumers go on. */
    static void fillDisk(TrialContext trial) {
        trial.note("fill the disk");
        trial.model.history().forgetRetention();
        if (trial.faults.setDiskFull(true)) {
            trial.topology.setDiskFull(true);
            for (int i = 0; i < FULL_DISK_STEPS; i++) {
                stepOnFullDisk(trial);
                trial.verify();
            }
        }
        trial.note("free the disk");
        trial.faults.setDiskFull(false);
        trial.topology.setDiskFull(false);
        trial.model.history().forgetRetention();
    }

    private static void stepOnFullDisk(TrialContext trial) {
        switch (trial.random.nextInt(7)) {
            case 0, 1 -> sendOnFullDisk(trial);
            case 2, 3 -> ConsumerSteps.receive(trial);
            case 4, 5 -> acknowledge(trial);
            default -> restartOnFullDisk(trial);
        }
    }

    /** A transaction that is sent again to a full disk would fail. */
    private static void restartOnFullDisk(TrialContext trial) {
        if (trial.sessions().stream()
                .allMatch(each -> trial.model.transactions().pending(each).isEmpty())) {
            restart(trial, RestartKind.KILL, Set.of());
        }
    }

    /**
     * The send is accepted if compaction has freed a segment. A limit might then dead-letter, which the model does not
     * expect on a full disk.
     */
    private static void sendOnFullDisk(TrialContext trial) {
        ModelDestinationName queue = trial.existing(destination -> !destination.isTopic()
                && !trial.topology.isClosed(destination)
                && !trial.topology.deadLettersAtLimit(destination)
                && !trial.topology.routes().hasRoutes(destination));
        if (queue != null) {
            ModelSessionId session = ProducerSteps.plainSession(trial);
            ModelMessage message = trial.messages
                    .next(trial.random, queue, 1, trial.faults.nowMs())
                    .asPersistent();
            trial.note("send " + session + " " + message);
            if (trial.clients.send(session, List.of(message)).get(0).isAccepted()) {
                trial.model.publish(session, message);
            }
        }
    }

    private static void acknowledge(TrialContext trial) {
        ModelSessionId session = SettlementSteps.busySession(
                trial, each -> trial.model.transactions().pending(each).isEmpty());
        if (session != null) {
            List<ModelMessageCopy> consumed = SettlementSteps.seen(trial, session);
            trial.note("commit " + session + " " + TrialContext.shortened(TrialContext.deliveries(consumed)));
            trial.expect(true, trial.clients.commit(session, TrialContext.deliveries(consumed)));
            trial.model.commit(session, consumed);
        }
    }
}
