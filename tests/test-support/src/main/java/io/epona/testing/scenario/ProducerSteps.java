package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelDestination;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Scenario steps of producers. */
final class ProducerSteps {
    /** Takes the traffic that makes the journal move on. */
    static final ModelDestinationName CHURN_QUEUE = ModelDestinationName.queue("churn");

    /** Properties with which a destination accepts everything, whatever the configuration says. */
    static final Map<String, String> UNLIMITED = Map.of("maxMessages", "0", "maxBytes", "0", "maxAgeMs", "0");

    /** A broker that has no memory to hold a message back rejects it with this code. */
    private static final String RESOURCES_EXHAUSTED = "2004";

    private static final int TURNOVER_ROUNDS = 6;

    private ProducerSteps() {}

    private static ModelDestinationName target(TrialContext trial) {
        ModelDestination temporary = trial.pick(trial.topology.destinations().stream()
                .filter(each -> each.modelDestinationName().isTemporary()));
        return temporary != null && trial.oneIn(4) ? temporary.modelDestinationName() : trial.destination();
    }

    private static List<ModelMessage> draw(TrialContext trial, ModelDestinationName destination, int count) {
        int fanOut = trial.topology.routes().reachable(destination).stream()
                .mapToInt(each -> trial.topology.sourcesOf(each).size())
                .sum();
        List<ModelMessage> messages = new ArrayList<>();
        while (messages.size() < count && trial.messages.hasRoomFor(fanOut)) {
            ModelMessage message = trial.messages.next(trial.random, destination, fanOut, trial.faults.nowMs());
            // The producer is not notified when a non-persistent message is rejected.
            boolean isCertain =
                    trial.topology.isUsable(destination) && !mayReach(trial, destination, trial.topology::mayReject);
            messages.add(isCertain ? message : message.asPersistent());
        }
        return messages;
    }

    /** Whether a send to the destination may be stored in one that matches. */
    private static boolean mayReach(
            TrialContext trial, ModelDestinationName destination, Predicate<ModelDestinationName> isWanted) {
        return trial.topology.routes().reachable(destination).stream().anyMatch(isWanted);
    }

    static ModelSessionId plainSession(TrialContext trial) {
        return new ModelSessionId(
                trial.random.nextInt(ModelSessionId.CLIENTS), ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    }

    static void send(TrialContext trial) {
        sendTo(trial, target(trial));
    }

    static void sendTo(TrialContext trial, ModelDestinationName destination) {
        // Whether a value is replaced before or after the next one arrives is up to the broker.
        boolean isSingle = trial.oneIn(2) || mayReach(trial, destination, trial.topology::hasLastValueKey);
        int count = isSingle ? 1 : trial.random.nextInt(2, trial.oneIn(40) ? 700 : 8);
        send(
                trial,
                plainSession(trial),
                draw(
                        trial,
                        destination,
                        mayReach(trial, destination, trial.topology::isRestricted) ? Math.min(count, 8) : count));
    }

    static void send(TrialContext trial, ModelSessionId session, List<ModelMessage> messages) {
        trial.note("send " + session + " " + TrialContext.shortened(messages));
        Supplier<List<BrokerResponse>> call = () -> trial.clients.send(session, messages);
        // A destination that a non-persistent message creates may be lost with it.
        boolean isRepeatable = !isVolatile(messages)
                || !mayReach(trial, messages.get(0).destination(), each -> trial.topology.find(each) == null);
        isRepeatable &= !trial.model.repeatsVolatileId(messages);
        List<BrokerResponse> results = isRepeatable ? trial.crashable(isVolatile(messages), call) : call.get();
        for (int i = 0; i < messages.size(); i++) {
            trial.expect(trial.model.accepts(messages.get(i)), results.get(i));
            if (results.get(i).isAccepted()) {
                trial.model.publish(session, messages.get(i));
            }
        }
    }

    static boolean isVolatile(List<ModelMessage> messages) {
        return messages.stream().anyMatch(ModelMessage::isVolatile);
    }

    /** A send waits at a paused or full destination, until an administrator lifts the restriction. */
    static void sendBlocked(TrialContext trial) {
        ModelDestinationName destination = trial.existing(modelDestinationName -> !modelDestinationName.isPattern()
                && trial.topology.isBlocking(modelDestinationName)
                && !trial.topology.routes().hasRoutes(modelDestinationName));
        if (destination == null
                || !trial.model.schedules().all().isEmpty()
                || trial.topology.hasLastValueKey(destination)) {
            return;
        }
        ModelSessionId session = plainSession(trial);
        Map<String, String> changes = new TreeMap<>(UNLIMITED);
        changes.put("paused", null);
        for (ModelMessage message : draw(trial, destination, 1)) {
            trial.note("send " + session + " " + message + ", which waits for " + changes);
            Runnable makeRoom = () -> trial.expect(true, trial.admin.setProperties(destination, changes));
            BrokerResponse response = trial.clients.sendBlocked(session, message, makeRoom);
            trial.topology.setProperties(destination, changes);
            if (response.isAccepted() || !response.error().startsWith(RESOURCES_EXHAUSTED)) {
                trial.expect(true, response);
                trial.model.publish(session, message);
            }
        }
    }

    /** Null if the seed has no transactions. */
    static ModelSessionId transactedSession(TrialContext trial) {
        return trial.pick(
                trial.sessions().stream().filter(each -> each.mode() != ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE));
    }

    static void sendInTransaction(TrialContext trial) {
        ModelSessionId session = transactedSession(trial);
        if (session != null) {
            // Its requester may have gone.
            ModelDestinationName replyTo = trial.pick(trial.temporaries);
            ModelDestinationName destination = replyTo != null && trial.oneIn(4) ? replyTo : target(trial);
            List<ModelMessage> messages = draw(trial, destination, trial.random.nextInt(1, trial.oneIn(20) ? 100 : 5));
            // Whether a value that has expired by the commit still replaces its predecessor is up to the broker.
            messages.replaceAll(each -> each.properties().key() == null ? each : each.movedTo(each.destination(), 0));
            sendInTransaction(trial, session, messages);
        }
    }

    static void sendInTransaction(TrialContext trial, ModelSessionId session, List<ModelMessage> messages) {
        trial.note("send " + session + " " + TrialContext.shortened(messages));
        trial.clients.sendInTransaction(session, messages);
        messages.forEach(message -> trial.model.transactions().send(session, message));
    }

    /** Churns so much that compaction gets to what is in the log now, unless that is retained or very long. */
    static void turnLogOver(TrialContext trial) {
        for (int i = 0; i < TURNOVER_ROUNDS; i++) {
            churn(trial);
            trial.verify();
        }
    }

    /** Passes some segments' worth of messages through a queue of their own. */
    static void churn(TrialContext trial) {
        if (trial.topology.find(CHURN_QUEUE) == null) {
            trial.expect(true, trial.admin.setProperties(CHURN_QUEUE, UNLIMITED));
            trial.topology.setProperties(CHURN_QUEUE, UNLIMITED);
        }
        List<ModelMessage> fillers = IntStream.range(0, trial.random.nextInt(2, 16))
                .mapToObj(i -> trial.messages.filler(CHURN_QUEUE, trial.random.nextInt(10_000, 50_000)))
                .toList();
        send(trial, plainSession(trial), fillers);
        trial.verify();
        AdminSteps.purge(trial, CHURN_QUEUE, ModelSelector.ALL, Integer.MAX_VALUE);
    }

    static void createTemporary(TrialContext trial) {
        int client = trial.random.nextInt(ModelSessionId.CLIENTS);
        ModelDestinationName modelDestinationName =
                new ModelDestinationName(ModelDestinationName.TEMPORARY_PREFIX + trial.nextId(), trial.oneIn(3));
        trial.note("create " + modelDestinationName + " for client " + client);
        trial.clients.createTemporary(client, modelDestinationName);
        trial.model.createTemporary(client, modelDestinationName);
        trial.temporaries.add(modelDestinationName);
    }

    static void deleteTemporary(TrialContext trial) {
        ModelDestination temporary = trial.pick(trial.topology.destinations().stream()
                .filter(each -> each.modelDestinationName().isTemporary()));
        if (temporary == null) {
            return;
        }
        ModelDestinationName modelDestinationName = temporary.modelDestinationName();
        boolean isUnused =
                trial.model.consumersOf(modelDestinationName).stream().allMatch(ModelConsumer::isClosed);
        trial.note("delete " + modelDestinationName);
        trial.expect(isUnused, trial.clients.deleteTemporary(temporary.owner(), modelDestinationName));
        if (isUnused) {
            trial.model.delete(modelDestinationName);
            sendLateReplies(trial, modelDestinationName);
        }
    }

    /** Only right after a deletion: a broker that has restarted since accepts them for a while. */
    private static void sendLateReplies(TrialContext trial, ModelDestinationName deleted) {
        ModelSessionId session = plainSession(trial);
        List<ModelMessage> replies = draw(trial, deleted, trial.random.nextInt(1, 4));
        trial.note("send " + session + " " + replies);
        trial.clients.send(session, replies).forEach(response -> trial.expect(false, response));
    }
}
