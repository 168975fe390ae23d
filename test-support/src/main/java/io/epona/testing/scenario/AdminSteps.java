package io.epona.testing.scenario;

import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.DriverResponse;
import io.epona.testing.driver.Feature;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ScheduleSpec;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelQueue;
import io.epona.testing.model.ModelViolation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Scenario steps that administer destinations, messages and schedules. */
final class AdminSteps {
    private static final int MAX_SCHEDULES = 3;

    private AdminSteps() {}

    static void create(ScenarioRun run) {
        DestinationAddress destination = run.destination();
        run.note("create " + destination);
        run.expect(true, run.crashable(false, () -> run.admin.create(destination)));
        run.topology.create(destination);
    }

    static void delete(ScenarioRun run) {
        DestinationAddress destination = run.existing(address -> true);
        if (destination != null) {
            delete(run, destination);
        }
    }

    static void delete(ScenarioRun run, DestinationAddress destination) {
        boolean isForced = !run.oneIn(3);
        List<ModelConsumer> consumers = run.model.consumersOf(destination);
        List<ModelQueue> sources = run.topology.ownSourcesOf(destination);
        boolean isUnused = destination.isTopic()
                ? sources.isEmpty()
                : sources.get(0).isIdle()
                        && sources.get(0).size() == 0
                        && !run.model.transactions().isPreparedFor(destination);
        // A prepared branch may or may not count that has sent to an earlier queue of this name.
        boolean isOpen = run.model.transactions().isPreparedForFormer(destination);
        if (isForced ? !consumers.isEmpty() && !run.has(Feature.DELETION_IN_USE) : isOpen) {
            return;
        }
        run.note("delete " + destination + (isForced ? " by force" : ""));
        if (!isUnused && !isForced) {
            run.expect(false, run.admin.delete(destination, false, Set.of()));
            return;
        }
        Set<Integer> closed = consumers.stream().map(ModelConsumer::id).collect(Collectors.toSet());
        Supplier<DriverResponse> call = () -> run.admin.delete(destination, isForced, closed);
        // Clients that resume send their transactions again, which creates the destination before or after it is
        // deleted.
        boolean isRepeatable =
                consumers.isEmpty() && run.model.schedules().all().isEmpty();
        DriverResponse result = isRepeatable ? run.crashable(true, call) : call.get();
        run.expect(true, run.hasCrashed() ? DriverResponse.ACCEPTED : result);
        run.model.delete(destination);
    }

    static void setProperties(ScenarioRun run) {
        DestinationAddress pattern = run.existing(DestinationAddress::isPattern);
        DestinationAddress destination = pattern != null && run.oneIn(6) ? pattern : run.destination();
        setProperties(
                run,
                destination,
                new PropertyDraw(run.swarm.setup().features(), run.random, run.swarm.queues()).changes());
    }

    static void setProperties(ScenarioRun run, DestinationAddress destination, Map<String, String> changes) {
        if (run.model.history().wouldRestrictOpenArrival(destination, changes)) {
            return;
        }
        run.note("set " + destination + " " + changes);
        Supplier<DriverResponse> call = () -> run.admin.setProperties(destination, changes);
        run.expect(true, run.model.hasVolatileState() ? call.get() : run.crashable(false, call));
        run.topology.setProperties(destination, changes);
    }

    private static int limit(ScenarioRun run) {
        return run.oneIn(2) ? Integer.MAX_VALUE : run.random.nextInt(1, 5);
    }

    /** A sweep with a limit takes more if it is repeated. */
    private static DriverResponse sweep(ScenarioRun run, boolean isRepeatable, Supplier<DriverResponse> call) {
        return isRepeatable ? run.crashable(false, call) : call.get();
    }

    /** Whether a queue gets no message because of what a sweep does, which its repetition would take, too. */
    private static boolean isQuiet(ScenarioRun run) {
        return !run.model.hasInterference() && run.model.schedules().all().isEmpty();
    }

    static void purge(ScenarioRun run) {
        DestinationAddress queue = run.existing(address -> !address.isTopic());
        if (queue != null) {
            purge(run, queue, run.selector(), limit(run));
        }
    }

    static void purge(ScenarioRun run, DestinationAddress queue, ModelSelector selector, int limit) {
        run.note("purge " + queue + " " + selector + " limit=" + limit);
        DriverResponse result =
                sweep(run, limit == Integer.MAX_VALUE && isQuiet(run), () -> run.admin.purge(queue, selector, limit));
        run.expectCount(run.model.sweeps().purge(queue, selector, limit), result);
    }

    /** A long sweep is done in parts, between which limits and last values take effect. */
    static int limitFor(ScenarioRun run, DestinationAddress target, int limit) {
        return run.topology.isRestricted(target) && !run.has(Feature.MAXIMUM_BODIES) ? Math.min(limit, 4) : limit;
    }

    static void move(ScenarioRun run) {
        DestinationAddress queue = run.existing(address -> !address.isTopic());
        DestinationAddress target = run.existing(address -> !address.isTopic() && !address.equals(queue));
        if (target == null) {
            return;
        }
        ModelSelector selector = run.selector();
        int limit = limitFor(run, target, limit(run));
        run.note("move " + queue + " to " + target + " " + selector + " limit=" + limit);
        DriverResponse result = sweep(
                run, limit == Integer.MAX_VALUE && isQuiet(run), () -> run.admin.move(queue, target, selector, limit));
        run.expectCount(run.model.sweeps().move(queue, target, selector, limit), result);
    }

    static void reschedule(ScenarioRun run) {
        DestinationAddress queue = run.existing(address -> !address.isTopic());
        if (queue == null) {
            return;
        }
        ModelSelector selector = run.selector();
        // The arrival time of a delayed message that was rescheduled depends on whether the broker has restarted since.
        boolean isArrivalOpen = run.model.sweeps().hasDelayed(queue)
                && PropertyDraw.BY_ARRIVAL.stream().anyMatch(run::has);
        long dueMs =
                isArrivalOpen ? -1 : run.pick(List.of(-1L, 0L, run.faults.nowMs() + 750, run.faults.nowMs() + 4_750));
        run.note("reschedule " + queue + " " + selector + " dueMs=" + dueMs);
        DriverResponse result = sweep(run, isQuiet(run), () -> run.admin.reschedule(queue, selector, dueMs));
        run.expectCount(run.model.sweeps().reschedule(queue, selector, dueMs), result);
    }

    /** Creates or deletes one. Two that are due together race for room, and nobody can browse a subscription for their order. */
    static void schedule(ScenarioRun run) {
        List<ScheduleSpec> all = run.model.schedules().all();
        DestinationAddress destination = run.destination();
        boolean isTaken = all.stream()
                .map(ScheduleSpec::destination)
                .anyMatch(other -> other.equals(destination) || other.isTopic() && destination.isTopic());
        if (isTaken || all.size() == MAX_SCHEDULES) {
            deleteSchedule(run, run.pick(all));
        } else if (run.topology.find(destination) != null) {
            int fanOut = 10;
            ScheduleSpec schedule = new ScheduleSpec(
                    "cron" + run.nextId(),
                    destination,
                    run.messages.labels(run.random),
                    run.messages.body(run.random, fanOut));
            run.note("create " + schedule);
            DriverResponse result = run.crashable(false, () -> run.admin.createSchedule(schedule));
            run.expect(true, run.hasCrashed() ? DriverResponse.ACCEPTED : result);
            run.model.schedules().add(schedule);
            run.verify();
            run.admin.readReports(destination, null);
        }
    }

    static void deleteSchedule(ScenarioRun run, ScheduleSpec schedule) {
        run.note("delete schedule " + schedule.name());
        DriverResponse result = run.crashable(false, () -> run.admin.deleteSchedule(schedule.name()));
        run.expect(true, run.hasCrashed() ? DriverResponse.ACCEPTED : result);
        run.model.schedules().remove(schedule);
    }

    static void inspect(ScenarioRun run) {
        DestinationAddress destination = run.existing(address -> true);
        if (destination == null) {
            return;
        }
        run.note("inspect " + destination);
        run.admin.readReports(destination, run.pick(run.model.history().messages(destination)));
        if (destination.isTopic()) {
            Map<String, Long> expected = run.topology.ownSourcesOf(destination).stream()
                    .filter(ModelQueue::isDurable)
                    .collect(Collectors.toMap(ModelQueue::key, source -> (long) source.size()));
            Map<String, Long> listed = run.admin.subscriptions(destination);
            ModelViolation.unless(
                    expected.equals(listed), "subscriptions differ", () -> "expected=" + expected + " got=" + listed);
        }
    }
}
