package io.epona.testing.scenario;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.Feature;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.SessionId;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelDestination;
import io.epona.testing.model.ModelQueue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Random sequences of steps about one destination. Independent operations would seldom get that far. */
final class CompoundSteps {
    private static final DestinationAddress ARCHIVE = DestinationAddress.topic("archive");
    private static final int MAX_SOURCES = 30;
    private static final int MAX_ARCHIVED = 100;

    private CompoundSteps() {}

    /** Topics with different rules share a wildcard subscription. Then its parts may end, in any order. */
    static void shareSubscription(ScenarioRun run) {
        if (run.topology.sources().size() >= MAX_SOURCES) {
            return;
        }
        ModelConsumer consumer = ConsumerSteps.open(
                run,
                ConsumerSteps.spec(
                        run,
                        run.pick(run.sessions()),
                        DestinationAddress.topic("#"),
                        "all" + run.nextId(),
                        ConsumerSpec.NOW));
        if (consumer == null) {
            return;
        }
        run.verify();
        DestinationAddress topic = run.pick(run.swarm.topics());
        Map<String, String> rules =
                new PropertyDraw(run.swarm.setup().features(), run.random, List.of()).backlogRules();
        if (!rules.isEmpty()) {
            setProperties(run, topic, rules);
        }
        for (DestinationAddress each : run.swarm.topics()) {
            sendTo(run, each);
        }
        sendTo(run, topic);
        if (run.has(Feature.DELETION) && !run.oneIn(3)) {
            boolean isTopicFirst = !run.oneIn(3);
            if (isTopicFirst) {
                delete(run, topic);
            }
            end(run, consumer);
            if (!isTopicFirst) {
                delete(run, topic);
            }
            FaultSteps.passTime(run);
        }
    }

    /** Comparing lets the broker's timers run. Where the model allows it, the next step comes before they do. */
    private static void verifyIfNeeded(ScenarioRun run) {
        if (run.hasCrashed() || !run.model.schedules().all().isEmpty()) {
            run.verify();
        }
    }

    private static void setProperties(ScenarioRun run, DestinationAddress destination, Map<String, String> changes) {
        AdminSteps.setProperties(run, destination, changes);
        run.verify();
    }

    private static void sendTo(ScenarioRun run, DestinationAddress destination) {
        ProducerSteps.sendTo(run, destination);
        run.verify();
    }

    private static void delete(ScenarioRun run, DestinationAddress topic) {
        if (run.topology.find(topic) != null) {
            AdminSteps.delete(run, topic);
            if (run.topology.isRestricted(topic)) {
                // The pattern's limits now apply to what wildcard subscriptions have of it, and may evict at once.
                run.verify();
            }
            verifyIfNeeded(run);
        }
    }

    /** The consumer has had no credit, so it holds nothing. */
    private static void close(ScenarioRun run, ModelConsumer consumer) {
        if (ConsumerSteps.openConsumers(run).contains(consumer)) {
            ConsumerSteps.close(run, consumer, List.of());
        }
    }

    private static void end(ScenarioRun run, ModelConsumer consumer) {
        ModelQueue source = consumer.source();
        close(run, consumer);
        if (source.isDurable() && run.topology.sources().contains(source)) {
            ConsumerSteps.unsubscribe(run, source);
            verifyIfNeeded(run);
        }
    }

    /** Writes about as much as is retained, so that a backlog or a transaction may lie across the log's start, and reads that. */
    static void outgrowRetention(ScenarioRun run) {
        boolean isAffordable = run.topology.sources().size() < MAX_SOURCES
                && (run.topology.find(ARCHIVE) == null
                        || run.model.history().messages(ARCHIVE).size() < MAX_ARCHIVED);
        if (!isAffordable) {
            return;
        }
        int retained = run.pick(List.of(200_000, 700_000, 700_000));
        limitRetention(run, retained);
        if (run.oneIn(4)) {
            leaveBacklog(run);
            HistorySteps.seek(run, point(run), ARCHIVE::equals);
            return;
        }
        // Older messages that wait would hold the log's start where the transaction begins.
        ProducerSteps.churn(run);
        run.verify();
        interleave(run, run.random.nextInt(retained * 3 / 4, retained * 5 / 4));
        long fromMs = point(run);
        if (HistorySteps.canSubscribe(run, ARCHIVE, fromMs)) {
            HistorySteps.subscribe(run, ConsumerSteps.durable(run, ARCHIVE, "past", fromMs));
        }
    }

    private static long point(ScenarioRun run) {
        return run.oneIn(4) ? run.ticksMs.get(run.ticksMs.size() - 1) : ConsumerSpec.START;
    }

    private static void leaveBacklog(ScenarioRun run) {
        ModelConsumer consumer = ConsumerSteps.open(run, ConsumerSteps.durable(run, ARCHIVE, "away", ConsumerSpec.NOW));
        close(run, consumer);
        sendTo(run, ARCHIVE);
        ProducerSteps.turnLogOver(run);
    }

    /** The log is as long as the longest retention of any destination. */
    private static void limitRetention(ScenarioRun run, int length) {
        Map<String, String> changes = new TreeMap<>(Map.of("retentionMs", "0", "retentionBytes", "" + length));
        for (ModelDestination each : List.copyOf(run.topology.destinations())) {
            if (each.properties().containsKey("retentionMs")) {
                setProperties(run, each.address(), changes);
            }
        }
        changes.putAll(ProducerSteps.UNLIMITED);
        changes.put("paused", null);
        changes.put("lastValueKey", null);
        setProperties(run, ARCHIVE, changes);
    }

    /** Sends about so many bytes, some of them in one long transaction if there can be any. */
    private static void interleave(ScenarioRun run, int length) {
        SessionId session = ProducerSteps.transactedSession(run);
        for (int sent = 0; sent < length; ) {
            int size = run.random.nextInt(1, 7) * PropertyDraw.BYTE_UNIT;
            List<ModelMessage> messages = List.of(run.messages.filler(ARCHIVE, size));
            if (session != null && (sent == 0 || run.oneIn(4))) {
                ProducerSteps.sendInTransaction(run, session, messages);
            } else {
                ProducerSteps.send(run, ProducerSteps.plainSession(run), messages);
            }
            run.verify();
            sent += size;
        }
        FaultSteps.passTime(run, 1);
        run.verify();
        if (session != null) {
            SettlementSteps.commit(run, session);
            run.verify();
        }
    }
}
