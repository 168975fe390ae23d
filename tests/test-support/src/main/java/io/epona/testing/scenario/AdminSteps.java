package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelRoute;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.BulkOperationsModel;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelQueue;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.model.RoutesModel;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Scenario steps that administer destinations, messages and schedules. */
final class AdminSteps {
    /** A wildcard topic rejects these, so they are removed instead of set. */
    private static final Set<String> PER_TOPIC_KEYS =
            Set.of("maxMessages", "maxBytes", "maxAgeMs", "atLimit", "lastValueKey");

    private static final int MAX_SCHEDULES = 3;

    private AdminSteps() {}

    static void create(TrialContext trial) {
        ModelDestinationName destination = trial.destination();
        trial.note("create " + destination);
        trial.expect(true, trial.crashable(false, () -> trial.admin.create(destination)));
        trial.topology.declare(destination);
    }

    static void delete(TrialContext trial) {
        ModelDestinationName destination = trial.existing(modelDestinationName -> true);
        if (destination != null) {
            delete(trial, destination);
        }
    }

    static void delete(TrialContext trial, ModelDestinationName destination) {
        boolean isForced = !trial.oneIn(3);
        List<ModelConsumer> consumers = trial.model.consumersOf(destination);
        List<ModelQueue> sources = trial.topology.ownSourcesOf(destination);
        boolean isUnused = destination.isTopic()
                ? sources.isEmpty()
                : sources.get(0).isIdle()
                        && sources.get(0).size() == 0
                        && !trial.model.transactions().isPreparedFor(destination);
        // A prepared branch may or may not count that has sent to an earlier queue of this name.
        boolean isOpen = trial.model.transactions().isPreparedForFormer(destination);
        if (isForced ? !consumers.isEmpty() && !trial.has(ModelTestFeature.DELETION_IN_USE) : isOpen) {
            return;
        }
        trial.note("delete " + destination + (isForced ? " by force" : ""));
        if (!isUnused && !isForced) {
            trial.expect(false, trial.admin.delete(destination, false, Set.of()));
            return;
        }
        Set<Integer> closed = consumers.stream().map(ModelConsumer::id).collect(Collectors.toSet());
        Supplier<BrokerResponse> call = () -> trial.admin.delete(destination, isForced, closed);
        // Clients that resume send their transactions again, which creates the destination before or after it is
        // deleted.
        boolean isRepeatable =
                consumers.isEmpty() && trial.model.schedules().all().isEmpty();
        BrokerResponse response = isRepeatable ? trial.crashable(true, call) : call.get();
        trial.expect(true, trial.hasCrashed() ? BrokerResponse.ACCEPTED : response);
        trial.model.delete(destination);
    }

    static void setProperties(TrialContext trial) {
        ModelDestinationName pattern = trial.existing(ModelDestinationName::isPattern);
        ModelDestinationName destination = pattern != null && trial.oneIn(6) ? pattern : trial.destination();
        setProperties(
                trial,
                destination,
                new RandomDestinationProperties(
                                trial.features.setup().features(), trial.random, trial.features.queues())
                        .changes());
    }

    static void setProperties(TrialContext trial, ModelDestinationName destination, Map<String, String> wanted) {
        Map<String, String> changes = new TreeMap<>(wanted);
        if (destination.isPattern()) {
            changes.replaceAll((key, value) -> PER_TOPIC_KEYS.contains(key) ? null : value);
        }
        if (!destination.isTopic() && destination.name().endsWith("#")) {
            // The permissions take a source such as DLQ.# for all that it matches, and the consumer may not read some
            // of those. It would need a rule that names each of these queues.
            List<String> ordinary = trial.features.queues().stream()
                    .map(ModelDestinationName::name)
                    .toList();
            changes.replaceAll((key, value) -> value != null && ordinary.contains(value) ? null : value);
        }
        if (trial.model.history().wouldRestrictOpenArrival(destination, changes)) {
            return;
        }
        trial.note("set " + destination + " " + changes);
        Supplier<BrokerResponse> call = () -> trial.admin.setProperties(destination, changes);
        trial.expect(true, trial.model.hasVolatileState() ? call.get() : trial.crashable(false, call));
        trial.topology.setProperties(destination, changes);
    }

    /** Sets, replaces or removes a route. One that would form a cycle must be rejected. */
    static void route(TrialContext trial) {
        ModelDestinationName source =
                trial.has(ModelTestFeature.TOPICS) && trial.has(ModelTestFeature.WILDCARDS) && trial.oneIn(4)
                        ? RoutesModel.WILDCARD
                        : trial.destination();
        String key = "route.r" + trial.random.nextInt(2);
        List<ModelDestinationName> targets = Stream.generate(
                        () -> trial.oneIn(3) ? ModelDestinationName.queue("audit") : trial.destination())
                .limit(trial.random.nextInt(1, 3))
                .distinct()
                .toList();
        ModelRoute route = trial.oneIn(4) ? null : new ModelRoute(trial.oneIn(3), targets, trial.selector());
        Map<String, String> changes = Collections.singletonMap(key, route == null ? null : route.text());
        trial.note("set " + source + " " + changes);
        Supplier<BrokerResponse> call = () -> trial.admin.setProperties(source, changes);
        if (route != null && trial.topology.routes().wouldFormCycle(source, route)) {
            trial.expect(false, call.get());
            return;
        }
        // After a crash, a transaction is sent again before or after the change.
        boolean isRepeatable = !trial.model.hasVolatileState()
                && trial.sessions().stream()
                        .allMatch(
                                each -> trial.model.transactions().pending(each).isEmpty());
        trial.expect(true, isRepeatable ? trial.crashable(false, call) : call.get());
        trial.topology.routes().set(source, key, route);
    }

    static int limit(TrialContext trial) {
        return trial.oneIn(2) ? Integer.MAX_VALUE : trial.random.nextInt(1, 5);
    }

    /** A sweep with a limit takes more if it is repeated. */
    static BrokerResponse sweep(TrialContext trial, boolean isRepeatable, Supplier<BrokerResponse> call) {
        return isRepeatable ? trial.crashable(false, call) : call.get();
    }

    /** Whether a queue gets no message because of what a sweep does, which its repetition would take, too. */
    static boolean isQuiet(TrialContext trial) {
        return !trial.model.hasInterference() && trial.model.schedules().all().isEmpty();
    }

    static void purge(TrialContext trial) {
        ModelDestinationName queue = trial.existing(modelDestinationName -> !modelDestinationName.isTopic());
        if (queue != null) {
            purge(trial, queue, trial.selector(), limit(trial));
        }
    }

    static void purge(TrialContext trial, ModelDestinationName queue, ModelSelector selector, int limit) {
        trial.note("purge " + queue + " " + selector + " limit=" + limit);
        BrokerResponse response = sweep(
                trial, limit == Integer.MAX_VALUE && isQuiet(trial), () -> trial.admin.purge(queue, selector, limit));
        trial.expectCount(
                trial.model.sweeps().purge(trial.topology.sourcesOf(queue).get(0), selector, limit), response);
    }

    /** A long sweep is done in parts, between which limits and last values take effect. */
    static int limitFor(TrialContext trial, ModelDestinationName target, int limit) {
        return trial.topology.isRestricted(target) && !trial.has(ModelTestFeature.MAXIMUM_BODIES)
                ? Math.min(limit, 4)
                : limit;
    }

    static void move(TrialContext trial) {
        ModelDestinationName queue = trial.existing(modelDestinationName -> !modelDestinationName.isTopic());
        ModelDestinationName target = trial.existing(
                modelDestinationName -> !modelDestinationName.isTopic() && !modelDestinationName.equals(queue));
        if (target == null) {
            return;
        }
        ModelSelector selector = trial.selector();
        BulkOperationsModel sweeps = trial.model.sweeps();
        int limit = sweeps.makesRoom(target) ? 1 : limitFor(trial, target, limit(trial));
        trial.note("move " + queue + " to " + target + " " + selector + " limit=" + limit);
        // A crash would make room in the target, by dropping its non-persistent messages.
        boolean isStopped = sweeps.stopsAtLimit(queue, target, selector, limit);
        BrokerResponse response = sweep(
                trial,
                limit == Integer.MAX_VALUE && isQuiet(trial) && !isStopped,
                () -> trial.admin.move(queue, target, selector, limit));
        int count = sweeps.move(queue, target, selector, limit);
        if (isStopped) {
            trial.expect(false, response);
        } else {
            trial.expectCount(count, response);
        }
    }

    static void reschedule(TrialContext trial) {
        ModelDestinationName queue = trial.existing(modelDestinationName -> !modelDestinationName.isTopic());
        if (queue == null) {
            return;
        }
        ModelSelector selector = trial.selector();
        // The arrival time of a delayed message that was rescheduled depends on whether the broker has restarted since.
        boolean isArrivalOpen = trial.model.sweeps().hasDelayed(queue)
                && RandomDestinationProperties.BY_ARRIVAL.stream().anyMatch(trial::has);
        long dueMs = isArrivalOpen
                ? -1
                : trial.pick(List.of(-1L, 0L, trial.faults.nowMs() + 750, trial.faults.nowMs() + 4_750));
        trial.note("reschedule " + queue + " " + selector + " dueMs=" + dueMs);
        BrokerResponse response = sweep(trial, isQuiet(trial), () -> trial.admin.reschedule(queue, selector, dueMs));
        trial.expectCount(trial.model.sweeps().reschedule(queue, selector, dueMs), response);
    }

    /**
     * Creates or deletes one. Two that are due together race for room, and nobody can browse a subscription for their
     * order.
     */
    static void schedule(TrialContext trial) {
        List<ModelScheduleSpec> all = trial.model.schedules().all();
        ModelDestinationName destination = trial.destination();
        boolean isTaken = all.stream()
                .map(ModelScheduleSpec::destination)
                .anyMatch(other -> other.equals(destination) || other.isTopic() && destination.isTopic());
        // Routes may lead any two to the same destination.
        if (isTaken || all.size() == (trial.has(ModelTestFeature.ROUTES) ? 1 : MAX_SCHEDULES)) {
            deleteSchedule(trial, trial.pick(all));
        } else if (trial.topology.find(destination) != null) {
            int fanOut = 10;
            ModelScheduleSpec schedule = new ModelScheduleSpec(
                    "cron" + trial.nextId(),
                    destination,
                    trial.messages.labels(trial.random, true),
                    trial.messages.body(trial.random, fanOut));
            trial.note("create " + schedule);
            BrokerResponse response = trial.crashable(false, () -> trial.admin.createSchedule(schedule));
            trial.expect(true, trial.hasCrashed() ? BrokerResponse.ACCEPTED : response);
            trial.model.schedules().add(schedule);
            trial.verify();
            trial.admin.readReports(destination, null);
        }
    }

    static void deleteSchedule(TrialContext trial, ModelScheduleSpec schedule) {
        trial.note("delete schedule " + schedule.name());
        BrokerResponse response = trial.crashable(false, () -> trial.admin.deleteSchedule(schedule.name()));
        trial.expect(true, trial.hasCrashed() ? BrokerResponse.ACCEPTED : response);
        trial.model.schedules().remove(schedule);
    }

    static void inspect(TrialContext trial) {
        ModelDestinationName destination = trial.existing(modelDestinationName -> true);
        if (destination == null) {
            return;
        }
        trial.note("inspect " + destination);
        trial.admin.readReports(destination, trial.pick(trial.model.history().messages(destination)));
        if (destination.isTopic()) {
            Map<String, Long> expected = trial.topology.ownSourcesOf(destination).stream()
                    .filter(ModelQueue::isDurable)
                    .collect(Collectors.toMap(ModelQueue::key, source -> (long) source.size()));
            Map<String, Long> listed = trial.admin.subscriptions(destination);
            ModelViolation.unless(
                    expected.equals(listed), "subscriptions differ", () -> "expected=" + expected + " got=" + listed);
        }
    }
}
