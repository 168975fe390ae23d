package io.epona.testing.scenario;

import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelQueue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Random sequences of steps about one destination. Independent operations would seldom get that far. */
final class CompoundSteps {
    private static final ModelDestinationName ARCHIVE = ModelDestinationName.topic("archive");
    private static final ModelDestinationName EXCLUSIVE = ModelDestinationName.queue("exclusive");
    private static final ModelDestinationName STICKY = ModelDestinationName.queue("sticky");
    private static final int MAX_STANDBYS = 3;
    private static final int MAX_SOURCES = 30;
    private static final int MAX_ARCHIVED = 100;

    private CompoundSteps() {}

    /** Topics with different rules share a wildcard subscription. Then its parts may end, in any order. */
    static void shareSubscription(RunContext run) {
        if (run.topology.sources().size() >= MAX_SOURCES) {
            return;
        }
        ModelConsumer consumer = ConsumerSteps.open(
                run,
                ConsumerSteps.spec(
                        run,
                        run.pick(run.sessions()),
                        ModelDestinationName.topic("#"),
                        "all" + run.nextId(),
                        ModelConsumerSpec.NOW));
        if (consumer == null) {
            return;
        }
        run.verify();
        ModelDestinationName topic = run.pick(run.features.topics());
        Map<String, String> rules =
                new RandomDestinationProperties(run.features.setup().features(), run.random, List.of()).backlogRules();
        if (!rules.isEmpty()) {
            setProperties(run, topic, rules);
        }
        for (ModelDestinationName each : run.features.topics()) {
            sendTo(run, each);
        }
        sendTo(run, topic);
        if (run.has(ModelTestFeature.DELETION) && !run.oneIn(3)) {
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

    /** Opens any consumer or, at times, one of an exclusive queue or of a queue with sticky groups. */
    static void openConsumer(RunContext run) {
        if (run.has(ModelTestFeature.GROUPS) && run.has(ModelTestFeature.EXCLUSIVE_CONSUMERS) && run.oneIn(5)) {
            joinGroupOwner(run, EXCLUSIVE, "exclusive");
        } else if (run.has(ModelTestFeature.GROUPS) && run.oneIn(5)) {
            joinGroupOwner(run, STICKY, "stickyGroups");
        } else {
            ConsumerSteps.open(run);
        }
    }

    /** A consumer joins a queue with this property while another has messages of groups, and more of them follow. */
    private static void joinGroupOwner(RunContext run, ModelDestinationName name, String property) {
        if (consumersOf(run, name).size() > MAX_STANDBYS) {
            return;
        }
        setProperties(run, name, Map.of(property, "true"));
        for (int round = 0; round < 2; round++) {
            ModelQueue queue = run.topology.sourcesOf(name).get(0);
            ConsumerSteps.open(run, ConsumerSteps.rejoin(run, queue, run.pick(run.sessions())));
            run.verify();
            sendTo(run, name);
            consumersOf(run, name).forEach(consumer -> ConsumerSteps.receive(run, consumer, 8));
        }
    }

    private static List<ModelConsumer> consumersOf(RunContext run, ModelDestinationName queue) {
        return ConsumerSteps.openConsumers(run).stream()
                .filter(consumer -> consumer.source().modelDestinationName().equals(queue))
                .toList();
    }

    /** Comparing lets the broker's timers run. Where the model allows it, the next step comes before they do. */
    private static void verifyIfNeeded(RunContext run) {
        if (run.hasCrashed() || !run.model.schedules().all().isEmpty()) {
            run.verify();
        }
    }

    private static void setProperties(RunContext run, ModelDestinationName destination, Map<String, String> changes) {
        AdminSteps.setProperties(run, destination, changes);
        run.verify();
    }

    private static void sendTo(RunContext run, ModelDestinationName destination) {
        ProducerSteps.sendTo(run, destination);
        run.verify();
    }

    private static void delete(RunContext run, ModelDestinationName topic) {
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
    private static void close(RunContext run, ModelConsumer consumer) {
        if (ConsumerSteps.openConsumers(run).contains(consumer)) {
            ConsumerSteps.close(run, consumer, List.of());
        }
    }

    private static void end(RunContext run, ModelConsumer consumer) {
        ModelQueue source = consumer.source();
        close(run, consumer);
        if (source.isDurable() && run.topology.sources().contains(source)) {
            ConsumerSteps.unsubscribe(run, source);
            verifyIfNeeded(run);
        }
    }

    /** Writes about as much as is retained, so that a backlog or a transaction may lie across the log's start, and reads that. */
    static void outgrowRetention(RunContext run) {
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

    /** Other traffic turns the log over, so that a destination's history is archived or copied again, and that is read. */
    static void outlastOtherTraffic(RunContext run) {
        ModelDestinationName retained = run.existing(modelDestinationName -> !modelDestinationName.isPattern()
                && !modelDestinationName.isTemporary()
                && run.model.history().isRetained(modelDestinationName, ModelConsumerSpec.START)
                && !run.model.history().messages(modelDestinationName).isEmpty());
        if (retained == null) {
            return;
        }
        ProducerSteps.turnLogOver(run);
        HistorySteps.search(run, retained);
        HistorySteps.replay(run, retained::equals);
    }

    private static long point(RunContext run) {
        return run.oneIn(4) ? run.ticksMs.get(run.ticksMs.size() - 1) : ModelConsumerSpec.START;
    }

    private static void leaveBacklog(RunContext run) {
        ModelConsumer consumer =
                ConsumerSteps.open(run, ConsumerSteps.durable(run, ARCHIVE, "away", ModelConsumerSpec.NOW));
        close(run, consumer);
        sendTo(run, ARCHIVE);
        ProducerSteps.turnLogOver(run);
    }

    private static void limitRetention(RunContext run, int length) {
        Map<String, String> changes = new TreeMap<>(Map.of("retentionMs", "0", "retentionBytes", "" + length));

        changes.putAll(ProducerSteps.UNLIMITED);
        changes.put("paused", null);
        changes.put("lastValueKey", null);
        setProperties(run, ARCHIVE, changes);
    }

    /** Sends about so many bytes, some of them in one long transaction if there can be any. */
    private static void interleave(RunContext run, int length) {
        ModelSessionId session = ProducerSteps.transactedSession(run);
        for (int sent = 0; sent < length; ) {
            int size = run.random.nextInt(1, 7) * RandomDestinationProperties.BYTE_UNIT;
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
