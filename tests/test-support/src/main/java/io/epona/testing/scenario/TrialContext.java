package io.epona.testing.scenario;

import io.epona.testing.driver.AdminDriver;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.FaultDriver;
import io.epona.testing.driver.GatewayDriver;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.BrokerReferenceModel;
import io.epona.testing.model.DestinationTopologyModel;
import io.epona.testing.model.InconclusiveModelTestException;
import io.epona.testing.model.ModelDestination;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.model.TransactionsModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A broker and the model side by side, with what all steps need to choose arguments and to compare the two. */
final class TrialContext {
    /** The clock stays so near to a full second. Each restart moves it a little. */
    private static final long MAX_DRIFT_MS = 150;

    private static final int CRASH_ONE_IN = 5;
    private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(5);

    final BrokerReferenceModel model;
    final DestinationTopologyModel topology;
    final ClientDriver clients;
    final AdminDriver admin;
    final FaultDriver faults;
    final FeatureSelection features;
    final MessageGenerator messages;
    /** The times at which the clock was set forward, beginning with the start. */
    final List<Long> ticksMs = new ArrayList<>();

    /** The temporary destinations that were created, those that are gone included. */
    final List<ModelDestinationName> temporaries = new ArrayList<>();

    SplittableRandom random;

    private final BrokerDriver driver;
    private final List<String> trace;
    private int lastId;
    private boolean hasCrashed;
    private boolean needsSecondRestart;

    /** @param trace is given a line for everything that is done */
    TrialContext(FeatureSelection features, BrokerDriver driver, List<String> trace) {
        this.features = features;
        this.driver = driver;
        this.trace = trace;
        clients = driver.clients();
        admin = driver.admin();
        faults = driver.faults();
        model = new BrokerReferenceModel(features.setup(), faults.nowMs());
        topology = model.topology();
        messages = new MessageGenerator(features.setup());
        ticksMs.add(faults.nowMs());
    }

    void begin(long seed) {
        random = new SplittableRandom(seed);
        faults.beginOperation(seed);
    }

    GatewayDriver gateways() {
        return driver.gateways();
    }

    void note(String line) {
        trace.add(line);
    }

    boolean has(ModelTestFeature feature) {
        return features.setup().has(feature);
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    int nextId() {
        return ++lastId;
    }

    /** Null if there is none. */
    <T> T pick(List<T> choices) {
        int draw = random.nextInt(Integer.MAX_VALUE);
        return choices.isEmpty() ? null : choices.get(draw % choices.size());
    }

    <T> T pick(Stream<T> choices) {
        return pick(choices.toList());
    }

    /** An existing destination that is not temporary; null if there is none. */
    ModelDestinationName existing(Predicate<ModelDestinationName> isWanted) {
        return pick(topology.destinations().stream()
                .map(ModelDestination::modelDestinationName)
                .filter(modelDestinationName -> !modelDestinationName.isTemporary()
                        && !isReserved(modelDestinationName)
                        && isWanted.test(modelDestinationName)));
    }

    private static boolean isReserved(ModelDestinationName modelDestinationName) {
        return modelDestinationName.equals(TransactionsModel.INQUIRIES)
                || modelDestinationName.equals(ProducerSteps.CHURN_QUEUE);
    }

    /**
     * Mostly one of the seed's own queues and topics, which need not exist; now and then one that the broker has made.
     */
    ModelDestinationName destination() {
        ModelDestinationName other = existing(modelDestinationName -> !modelDestinationName.isPattern());
        return other != null && oneIn(4)
                ? other
                : pick(Stream.concat(features.queues().stream(), features.topics().stream()));
    }

    ModelSelector selector() {
        return has(ModelTestFeature.SELECTORS) && random.nextBoolean()
                ? pick(List.of(ModelSelector.values()))
                : ModelSelector.ALL;
    }

    List<ModelSessionId> sessions() {
        return IntStream.range(0, ModelSessionId.CLIENTS)
                .boxed()
                .flatMap(
                        client -> Stream.of(ModelSessionId.Mode.values()).map(mode -> new ModelSessionId(client, mode)))
                .filter(session -> session.mode() != ModelSessionId.Mode.XA || has(ModelTestFeature.XA))
                .filter(session ->
                        session.mode() != ModelSessionId.Mode.TRANSACTED || has(ModelTestFeature.TRANSACTIONS))
                .toList();
    }

    static List<ObservedDelivery> deliveries(List<ModelMessageCopy> copies) {
        return copies.stream().map(ModelMessageCopy::delivery).toList();
    }

    /** Whether the model can predict a restart, and the clock may be moved by the milliseconds that it takes. */
    boolean mayRestart() {
        // The manual leaves open which counts a full disk loses.
        boolean mayLoseCounts = faults.hasOmittedDeliveryCounts() && model.hasDeliveryCounts();
        return faults.nowMs() % 1_000 < MAX_DRIFT_MS
                && !mayLoseCounts
                && !model.schedules().racesWithResume();
    }

    /**
     * Makes a call, during which the broker may crash. The driver repeats the call then, so the result must be that of
     * the call followed by a restart. That is so unless something that a restart loses has an effect on what it keeps.
     *
     * @param isVolatile whether the call itself creates something that a restart loses
     */
    <T> T crashable(boolean isVolatile, Supplier<T> call) {
        needsSecondRestart = isVolatile || model.hasVolatileState();
        // If the call creates a destination, the crash decides whether a resent transaction finds it.
        boolean isAmbiguous = needsSecondRestart && model.hasInterference()
                || model.transactions().awaitsDestination();
        // A restart also ends what is superseded in flight.
        needsSecondRestart |= has(ModelTestFeature.LAST_VALUES);
        if (oneIn(CRASH_ONE_IN) && has(ModelTestFeature.CRASHES) && mayRestart() && !isAmbiguous) {
            faults.armCrash();
        }
        T result = call.get();
        hasCrashed = faults.disarmCrash();
        if (hasCrashed) {
            note("  the broker crashed meanwhile");
        }
        return result;
    }

    /** Whether the broker crashed during the last call, so that the response may be to a repeated request. */
    boolean hasCrashed() {
        return hasCrashed;
    }

    void expect(boolean isAccepted, BrokerResponse response) {
        ModelViolation.unless(
                isAccepted == response.isAccepted(),
                isAccepted ? "request is rejected" : "request is accepted",
                response::toString);
    }

    /** Unless the broker has crashed, the request must be accepted and have affected so many messages. */
    void expectCount(long count, BrokerResponse response) {
        expect(true, response);
        ModelViolation.unless(
                hasCrashed || count == response.count(), "wrong count", () -> "expected=" + count + " got=" + response);
    }

    /** Lets the model catch up with what the broker has done by itself, and compares the two. */
    void verify() {
        boolean hasRaced = false;
        try {
            compare();
            hasRaced = model.takeRace();
            if (hasRaced) {
                compareQueues();
            }
        } catch (ModelViolation violation) {
            if (!hasRaced && !model.takeRace()) {
                throw violation;
            }
            faults.checkHealth();
            throw new InconclusiveModelTestException(violation);
        }
        faults.checkHealth();
    }

    /**
     * Another outcome of a race may leave the same counts, and would then show as a failure of some later operation.
     */
    private void compareQueues() {
        for (ModelDestination destination : topology.destinations()) {
            ModelDestinationName queue = destination.modelDestinationName();
            if (!queue.isTopic() && !queue.isTemporary()) {
                model.sweeps().checkBrowsed(queue, ModelSelector.ALL, clients.browse(queue, ModelSelector.ALL));
            }
        }
    }

    private void compare() {
        if (hasCrashed) {
            hasCrashed = false;
            settle(false);
            // The clients forget what the first restart may have ended, which the broker would reject after the second.
            onRestart(Set.of());
            if (needsSecondRestart) {
                // Nobody knows whether what is volatile came before or after the crash.
                faults.restart(RestartKind.KILL, Set.of());
            }
        }
        settle(true);
        checkDestinations();
    }

    void onRestart(Set<Integer> lostClients) {
        clients.forget(model.restart(lostClients));
    }

    /** A real broker may respond before it has evicted or caught up. */
    private void checkDestinations() {
        long deadlineNs = System.nanoTime() + (has(ModelTestFeature.VIRTUAL_TIME) ? 0 : CATCH_UP_NS);
        while (true) {
            try {
                model.checkDestinations(admin.destinations());
                return;
            } catch (ModelViolation violation) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    throw violation;
                }
            }
        }
    }

    private void settle(boolean isComplete) {
        List<ObservedDelivery> deliveries = clients.takeDeliveries();
        if (!deliveries.isEmpty()) {
            note("  delivered " + shortened(deliveries));
        }
        model.setClock(faults.nowMs());
        model.settle(deliveries, queue -> clients.browse(queue, ModelSelector.ALL), isComplete);
    }

    static String shortened(List<?> list) {
        int shown = 12;
        return list.size() <= shown
                ? list.toString()
                : list.subList(0, shown) + " and " + (list.size() - shown) + " more";
    }
}
