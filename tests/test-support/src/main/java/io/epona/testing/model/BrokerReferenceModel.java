package io.epona.testing.model;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.ObservedDestination;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The state that a correct broker has after the operations so far.
 *
 * <p>An operation is applied to the broker and to the model. Then {@link #settle} does what a broker does by itself,
 * and checks the deliveries that were observed. The model decides everything except what the manual leaves open: which
 * consumer gets a message, and in which order messages arrive that the broker moves at the same time. Both are
 * observed.
 */
public final class BrokerReferenceModel {
    private final BrokerSetup setup;
    private final DestinationTopologyModel topology;
    private final MessageLifecycleModel lifecycle;
    private final ConsumersModel consumers;
    private final TransactionsModel transactions;
    private final SchedulesModel schedules;
    private final ArrivalOrderModel arrivalOrder;
    private final IdleDestinationsModel idle;
    private final long[] connections = new long[ModelSessionId.CLIENTS];
    private long lastConnection;
    private boolean hasRaced;

    public BrokerReferenceModel(BrokerSetup setup, long nowMs) {
        this.setup = setup;
        topology = new DestinationTopologyModel(setup);
        setClock(nowMs);
        lifecycle = new MessageLifecycleModel(topology);
        consumers = new ConsumersModel(topology, lifecycle);
        transactions = new TransactionsModel(topology, lifecycle);
        schedules = new SchedulesModel(topology);
        arrivalOrder = new ArrivalOrderModel(topology);
        idle = new IdleDestinationsModel(setup, topology, transactions, schedules);
        Arrays.setAll(connections, client -> ++lastConnection);
    }

    public DestinationTopologyModel topology() {
        return topology;
    }

    public ConsumersModel consumers() {
        return consumers;
    }

    public TransactionsModel transactions() {
        return transactions;
    }

    public SchedulesModel schedules() {
        return schedules;
    }

    public IdleDestinationsModel idle() {
        return idle;
    }

    public BulkOperationsModel sweeps() {
        return new BulkOperationsModel(topology);
    }

    public MessageHistoryModel history() {
        return new MessageHistoryModel(topology);
    }

    public void setClock(long nowMs) {
        topology.nowMs = nowMs;
        topology.latestMs = Math.max(topology.latestMs, nowMs);
    }

    private ModelConnectionId sender(ModelSessionId session) {
        return new ModelConnectionId(session.client(), connections[session.client()]);
    }

    /** Whether a send outside of a transaction is accepted. Its destination is created in any case. */
    public boolean accepts(ModelMessage message) {
        return topology.routes().accepts(message);
    }

    public void publish(ModelSessionId session, ModelMessage message) {
        arrivalOrder.onSent(topology.publishSent(message, topology.routes().copiesOf(message), sender(session)));
    }

    public ModelConsumer open(ModelConsumerSpec spec) {
        return open(spec, spec.session());
    }

    /** Opens a consumer in a session, with the subscription names of the client that the spec names. */
    public ModelConsumer open(ModelConsumerSpec spec, ModelSessionId session) {
        return consumers.open(spec, session, sender(session));
    }

    public void commit(ModelSessionId session, List<ModelMessageCopy> consumed) {
        transactions.commit(session, consumed, sender(session));
    }

    public void prepare(String branch, ModelSessionId session, List<ModelMessageCopy> consumed) {
        boolean isChecked = setup.has(ModelTestFeature.CHECKED_TRANSACTIONS)
                && session.client() == TransactionsModel.CHECKED_CLIENT;
        transactions.prepare(branch, session, consumed, sender(session), isChecked);
    }

    public void createTemporary(int client, ModelDestinationName modelDestinationName) {
        topology.create(modelDestinationName).owner = client;
    }

    /** The consumers that end with a destination. */
    public List<ModelConsumer> consumersOf(ModelDestinationName modelDestinationName) {
        return consumers.all().stream()
                .filter(consumer -> consumer.source.modelDestinationName.equals(modelDestinationName))
                .toList();
    }

    /** Deletes a destination. Clients that consumed from it lose their connection, and resume. */
    public void delete(ModelDestinationName modelDestinationName) {
        Set<Integer> disconnected = new TreeSet<>();
        for (ModelConsumer consumer : consumersOf(modelDestinationName)) {
            if (!consumer.isClosed) {
                disconnected.add(consumer.session().client());
            }
            consumers.close(consumer, List.of());
            consumer.held().forEach(consumers::requeue);
        }
        topology.delete(modelDestinationName);
        transactions.onDeleted(modelDestinationName);
        disconnected.forEach(this::resume);
    }

    /** A client has lost its socket, and is back in time. That of a gateway cannot come back. */
    public void resume(int client) {
        if (setup.isGateway(client)) {
            replaceClient(client);
            return;
        }
        consumers.ofClient(client).forEach(consumer -> consumer.credit = 0);
        transactions.resend(client);
    }

    /** A client is gone for good, and another one takes its number. */
    public void replaceClient(int client) {
        consumers.ofClient(client).forEach(consumer -> consumers.giveUp(consumer, setup.isGateway(client)));
        transactions.abandon(client);
        topology.destinations().stream()
                .filter(destination -> destination.owner == client)
                .forEach(destination -> topology.delete(destination.modelDestinationName));
        connections[client] = ++lastConnection;
    }

    /**
     * The broker restarts. What lost clients held is requeued and marked, with its delivery count unchanged.
     *
     * @return the deliveries whose messages were superseded, and are gone now
     */
    public List<ObservedDelivery> restart(Set<Integer> vanishedClients) {
        Set<Integer> lostClients = setup.withGateways(vanishedClients);
        List<ObservedDelivery> gone = consumers.all().stream()
                .filter(consumer -> !lostClients.contains(consumer.session().client()))
                .flatMap(consumer -> consumer.held.stream())
                .filter(copy -> copy.isSuperseded && !copy.isVolatile())
                .map(ModelMessageCopy::delivery)
                .toList();
        for (ModelQueue source : topology.sources()) {
            List.copyOf(source.copies).stream()
                    .filter(copy -> copy.isVolatile() || copy.isSuperseded)
                    .forEach(ModelMessageCopy::remove);
            source.owner = null;
            source.pinnedGroups.clear();
            source.flaggedStep = source.hasHadConsumer ? topology.step : -1;
        }
        for (int client : lostClients) {
            for (ModelConsumer consumer : consumers.ofClient(client)) {
                consumer.held.forEach(copy -> copy.isFlagged = true);
                consumer.held().forEach(consumers::requeue);
            }
            replaceClient(client);
        }
        topology.sources().forEach(topology::applyDispatchSettings);
        topology.destinations().forEach(ModelDestination::loseVolatileIds);
        transactions.onRestart();
        schedules.onRestart();
        // It may be sent before or after the clients have opened their subscriptions again.
        hasRaced |= schedules.isAnyPostponed();
        IntStream.range(0, ModelSessionId.CLIENTS).forEach(this::resume);
        return gone;
    }

    /**
     * A standby without lag is promoted by force, and all clients are new. It cannot know which queues had consumers.
     */
    public void promote() {
        topology.sources().forEach(source -> source.hasHadConsumer = true);
        restart(IntStream.range(0, ModelSessionId.CLIENTS).boxed().collect(Collectors.toSet()));
    }

    /** Whether a message that survives a restart has been requeued with a delivery count. */
    public boolean hasDeliveryCounts() {
        return topology.sources().stream()
                .flatMap(source -> source.copies.stream())
                .anyMatch(copy -> !copy.isVolatile() && copy.deliveryCount > 0);
    }

    /** Whether any message has had to wait. */
    public boolean hasDueTimes() {
        return topology.sources().stream()
                .flatMap(source -> source.copies.stream())
                .anyMatch(copy -> copy.dueMs != 0);
    }

    /** Whether a message that no longer waits had a due time after this one. */
    public boolean wasAnyReleasedAfter(long timeMs) {
        return topology.sources().stream()
                .flatMap(source -> source.copies.stream())
                .anyMatch(
                        copy -> copy.message().deliveryTimeMs() > timeMs && copy.state != ModelMessageCopy.State.DELAYED
                                || copy.dueMs > timeMs && !copy.isWaiting());
    }

    public boolean hasAgeLimit() {
        return topology.destinations.keySet().stream()
                .anyMatch(modelDestinationName ->
                        topology.policy(modelDestinationName).number("maxAgeMs") > 0);
    }

    /**
     * Whether one of these messages, or a routed copy, may repeat the id of a non-persistent message. The moment of a
     * crash then decides whether it is stored.
     */
    public boolean repeatsVolatileId(List<ModelMessage> messages) {
        return repeatsVolatileIdAmong(messages.stream()
                .flatMap(message -> topology.routes().reachable(message.destination()).stream()
                        .map(each -> each.equals(message.destination()) ? message : message.routedTo(each)))
                .toList());
    }

    /** Like {@link #repeatsVolatileId}, for the messages of a transaction, which include their routed copies. */
    public boolean repeatsVolatileIdAmong(List<ModelMessage> copies) {
        return topology.duplicateIds.repeatsVolatileId(copies);
    }

    /** Whether a restart loses anything. */
    public boolean hasVolatileState() {
        return topology.sources().stream()
                .anyMatch(source -> !source.isDurable()
                        || source.copies.stream().anyMatch(copy -> copy.isVolatile() || copy.isSuperseded));
    }

    /** Whether one message can make another leave its queue, or keep it out, or a volatile one can be dead-lettered. */
    public boolean hasInterference() {
        return topology.policy(ModelDestinationName.queue("")).hasLimit()
                || topology.destinations.keySet().stream().anyMatch(topology::isRestricted)
                || topology.sources().stream()
                        .flatMap(source -> source.copies.stream())
                        .anyMatch(copy -> copy.isVolatile() && copy.message().expirationMs() != 0);
    }

    /**
     * Does what the broker does by itself, and checks what it has delivered meanwhile.
     *
     * @param browser lists a queue of the broker
     * @param isComplete false if a crash has cut the deliveries short
     */
    public void settle(
            List<ObservedDelivery> deliveries,
            Function<ModelDestinationName, List<ObservedDelivery>> browser,
            boolean isComplete) {
        Map<ModelQueue, Long> credited = consumers.all().stream()
                .filter(consumer -> consumer.credit > 0)
                .collect(Collectors.groupingBy(ModelConsumer::source, Collectors.counting()));
        List<ObservedDelivery> unexplained = new ArrayList<>(deliveries);
        List<ModelMessageCopy> delivered = new ArrayList<>();
        boolean isChanged = true;
        while (isChanged) {
            List<ModelQueue> sources = topology.sources();
            sources.removeIf(source -> source.copies.isEmpty());
            isChanged = anyOf(sources, lifecycle::applyClock) || schedules.fire() | transactions.ask();
            if (!isChanged) {
                arrivalOrder.adopt(browser);
                sources.forEach(lifecycle::replaceValues);
                ModelDispatchRules dispatch = new ModelDispatchRules(topology);
                isChanged = unexplained.removeIf(delivery -> explain(dispatch, delivery, credited, delivered))
                                | schedules.fire()
                        || evict(sources);
            }
        }
        hasRaced |= lifecycle.endStep();
        if (!unexplained.isEmpty()) {
            ModelConsumer consumer = consumers.get(unexplained.get(0).consumer());
            throw new ModelViolation(
                    "delivered message is not ready there",
                    unexplained + (consumer == null ? "" : topology.describe(consumer.source.modelDestinationName)));
        }
        if (isComplete) {
            checkConsumersWithCredit(delivered);
        }
        arrivalOrder.endStep();
        topology.step++;
    }

    /** A queue that gets dead letters serves its consumers before it evicts any, so queues go one at a time. */
    private boolean evict(List<ModelQueue> sources) {
        return anyOf(sources, source -> source.spec != null && lifecycle.evict(source))
                || sources.stream().anyMatch(source -> source.spec == null && lifecycle.evict(source));
    }

    private static boolean anyOf(List<ModelQueue> sources, Predicate<ModelQueue> action) {
        boolean isAny = false;
        for (ModelQueue source : sources) {
            isAny |= action.test(source);
        }
        return isAny;
    }

    private boolean explain(
            ModelDispatchRules dispatch,
            ObservedDelivery delivery,
            Map<ModelQueue, Long> credited,
            List<ModelMessageCopy> delivered) {
        ModelConsumer consumer = consumers.get(delivery.consumer());
        ModelMessageCopy copy = consumer == null ? null : dispatch.find(consumer, delivery);
        if (copy != null) {
            dispatch.deliver(consumer, copy, delivery, credited.getOrDefault(consumer.source, 0L) == 1);
            delivered.add(copy);
        }
        return copy != null;
    }

    private void checkConsumersWithCredit(List<ModelMessageCopy> delivered) {
        ModelDispatchRules dispatch = new ModelDispatchRules(topology);
        Map<ModelQueue, List<ModelMessageCopy>> bySource =
                delivered.stream().collect(Collectors.groupingBy(copy -> copy.source));
        for (ModelConsumer consumer : consumers.all()) {
            if (consumer.credit > 0) {
                dispatch.checkNothingIsWithheld(consumer);
                bySource.getOrDefault(consumer.source, List.of())
                        .forEach(copy -> dispatch.checkPriority(consumer, copy));
            }
        }
    }

    /** Whether the broker has had a choice since the last call that the model does not observe. */
    public boolean takeRace() {
        // A violation may have cut the step short.
        boolean wasRace = lifecycle.endStep() || hasRaced || consumers.mayAwaitIsolation();
        hasRaced = false;
        return wasRace;
    }

    /** Compares what the broker lists with the model. */
    public void checkDestinations(Map<ModelDestinationName, ObservedDestination> listed) {
        List.copyOf(topology.destinations.keySet()).stream()
                .filter(name -> !name.isTemporary() && !listed.containsKey(name) && idle.mayBeDeleted(name))
                .forEach(this::delete);
        Set<ModelDestinationName> expected = new LinkedHashSet<>(topology.destinations.keySet());
        expected.removeIf(ModelDestinationName::isTemporary);
        ModelViolation.unless(
                expected.equals(listed.keySet()),
                "other destinations exist",
                () -> "expected=" + expected + " got=" + listed.keySet());
        for (ModelDestinationName modelDestinationName : expected) {
            ObservedDestination state = DestinationTopologyModel.stateOf(
                    topology.sourcesOf(modelDestinationName), topology.find(modelDestinationName).properties);
            ObservedDestination got = listed.get(modelDestinationName);
            ModelViolation.unless(
                    state.equals(got),
                    got.messages() < state.messages() ? "messages are missing" : "destination differs",
                    () -> modelDestinationName + " expected=" + state + " got=" + got
                            + topology.describe(modelDestinationName));
        }
    }
}
