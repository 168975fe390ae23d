package io.epona.testing.scenario;

import io.epona.testing.driver.Address;
import io.epona.testing.driver.Feature;
import io.epona.testing.driver.Result;
import io.epona.testing.driver.ScheduleSpec;
import io.epona.testing.driver.Selector;
import io.epona.testing.model.Receiver;
import io.epona.testing.model.Source;
import io.epona.testing.model.Violation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Scenario steps that administer destinations, messages and schedules. */
final class AdminSteps {
    private static final int MAX_SCHEDULES = 3;

    private AdminSteps() {}

    static void create(Run run) {
        Address destination = run.destination();
        run.note("create " + destination);
        run.expect(true, run.crashable(false, () -> run.admin.create(destination)));
        run.topology.create(destination);
    }

    static void delete(Run run) {
        Address destination = run.existing(address -> true);
        if (destination != null) {
            delete(run, destination);
        }
    }

    static void delete(Run run, Address destination) {
        boolean isForced = !run.oneIn(3);
        List<Receiver> consumers = run.model.consumersOf(destination);
        List<Source> sources = run.topology.ownSourcesOf(destination);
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
        Set<Integer> closed = consumers.stream().map(Receiver::id).collect(Collectors.toSet());
        Supplier<Result> call = () -> run.admin.delete(destination, isForced, closed);
        // Clients that resume send their transactions again, which creates the destination before or after it is
        // deleted.
        boolean isRepeatable =
                consumers.isEmpty() && run.model.schedules().all().isEmpty();
        Result result = isRepeatable ? run.crashable(true, call) : call.get();
        run.expect(true, run.hasCrashed() ? Result.ACCEPTED : result);
        run.model.delete(destination);
    }

    static void setProperties(Run run) {
        Address pattern = run.existing(Address::isPattern);
        Address destination = pattern != null && run.oneIn(6) ? pattern : run.destination();
        setProperties(
                run,
                destination,
                new PropertyDraw(run.swarm.setup().features(), run.random, run.swarm.queues()).changes());
    }

    static void setProperties(Run run, Address destination, Map<String, String> changes) {
        if (run.model.history().wouldRestrictOpenArrival(destination, changes)) {
            return;
        }
        run.note("set " + destination + " " + changes);
        Supplier<Result> call = () -> run.admin.setProperties(destination, changes);
        run.expect(true, run.model.hasVolatileState() ? call.get() : run.crashable(false, call));
        run.topology.setProperties(destination, changes);
    }

    private static int limit(Run run) {
        return run.oneIn(2) ? Integer.MAX_VALUE : run.random.nextInt(1, 5);
    }

    /** A sweep with a limit takes more if it is repeated. */
    private static Result sweep(Run run, boolean isRepeatable, Supplier<Result> call) {
        return isRepeatable ? run.crashable(false, call) : call.get();
    }

    /** Whether a queue gets no message because of what a sweep does, which its repetition would take, too. */
    private static boolean isQuiet(Run run) {
        return !run.model.hasInterference() && run.model.schedules().all().isEmpty();
    }

    static void purge(Run run) {
        Address queue = run.existing(address -> !address.isTopic());
        if (queue != null) {
            purge(run, queue, run.selector(), limit(run));
        }
    }

    static void purge(Run run, Address queue, Selector selector, int limit) {
        run.note("purge " + queue + " " + selector + " limit=" + limit);
        Result result =
                sweep(run, limit == Integer.MAX_VALUE && isQuiet(run), () -> run.admin.purge(queue, selector, limit));
        run.expectCount(run.model.sweeps().purge(queue, selector, limit), result);
    }

    /** A long sweep is done in parts, between which limits and last values take effect. */
    static int limitFor(Run run, Address target, int limit) {
        return run.topology.isRestricted(target) && !run.has(Feature.MAXIMUM_BODIES) ? Math.min(limit, 4) : limit;
    }

    static void move(Run run) {
        Address queue = run.existing(address -> !address.isTopic());
        Address target = run.existing(address -> !address.isTopic() && !address.equals(queue));
        if (target == null) {
            return;
        }
        Selector selector = run.selector();
        int limit = limitFor(run, target, limit(run));
        run.note("move " + queue + " to " + target + " " + selector + " limit=" + limit);
        Result result = sweep(
                run, limit == Integer.MAX_VALUE && isQuiet(run), () -> run.admin.move(queue, target, selector, limit));
        run.expectCount(run.model.sweeps().move(queue, target, selector, limit), result);
    }

    static void reschedule(Run run) {
        Address queue = run.existing(address -> !address.isTopic());
        if (queue == null) {
            return;
        }
        Selector selector = run.selector();
        // The arrival time of a delayed message that was rescheduled depends on whether the broker has restarted since.
        boolean isArrivalOpen = run.model.sweeps().hasDelayed(queue)
                && PropertyDraw.BY_ARRIVAL.stream().anyMatch(run::has);
        long dueMs =
                isArrivalOpen ? -1 : run.pick(List.of(-1L, 0L, run.faults.nowMs() + 750, run.faults.nowMs() + 4_750));
        run.note("reschedule " + queue + " " + selector + " dueMs=" + dueMs);
        Result result = sweep(run, isQuiet(run), () -> run.admin.reschedule(queue, selector, dueMs));
        run.expectCount(run.model.sweeps().reschedule(queue, selector, dueMs), result);
    }

    /** Creates or deletes one. Two that are due together race for room, and nobody can browse a subscription for their order. */
    static void schedule(Run run) {
        List<ScheduleSpec> all = run.model.schedules().all();
        Address destination = run.destination();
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
            Result result = run.crashable(false, () -> run.admin.createSchedule(schedule));
            run.expect(true, run.hasCrashed() ? Result.ACCEPTED : result);
            run.model.schedules().add(schedule);
            run.verify();
            run.admin.readReports(destination, null);
        }
    }

    static void deleteSchedule(Run run, ScheduleSpec schedule) {
        run.note("delete schedule " + schedule.name());
        Result result = run.crashable(false, () -> run.admin.deleteSchedule(schedule.name()));
        run.expect(true, run.hasCrashed() ? Result.ACCEPTED : result);
        run.model.schedules().remove(schedule);
    }

    static void inspect(Run run) {
        Address destination = run.existing(address -> true);
        if (destination == null) {
            return;
        }
        run.note("inspect " + destination);
        run.admin.readReports(destination, run.pick(run.model.history().messages(destination)));
        if (destination.isTopic()) {
            Map<String, Long> expected = run.topology.ownSourcesOf(destination).stream()
                    .filter(Source::isDurable)
                    .collect(Collectors.toMap(Source::key, source -> (long) source.size()));
            Map<String, Long> listed = run.admin.subscriptions(destination);
            Violation.unless(
                    expected.equals(listed), "subscriptions differ", () -> "expected=" + expected + " got=" + listed);
        }
    }
}
