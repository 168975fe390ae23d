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
    static void shareSubscription(TrialContext trial) {
        if (trial.topology.sources().size() >= MAX_SOURCES) {
            return;
        }
        ModelConsumer consumer = ConsumerSteps.open(
                trial,
                ConsumerSteps.spec(
                        trial,
                        trial.pick(trial.sessions()),
                        ModelDestinationName.topic("#"),
                        "all" + trial.nextId(),
                        ModelConsumerSpec.NOW));
        if (consumer == null) {
            return;
        }
        trial.verify();
        ModelDestinationName topic = trial.pick(trial.features.topics());
        Map<String, String> rules = new RandomDestinationProperties(
                        trial.features.setup().features(), trial.random, List.of())
                .backlogRules();
        if (!rules.isEmpty()) {
            setProperties(trial, topic, rules);
        }
        for (ModelDestinationName each : trial.features.topics()) {
            sendTo(trial, each);
        }
        sendTo(trial, topic);
        if (trial.has(ModelTestFeature.DELETION) && !trial.oneIn(3)) {
            boolean isTopicFirst = !trial.oneIn(3);
            if (isTopicFirst) {
                delete(trial, topic);
            }
            end(trial, consumer);
            if (!isTopicFirst) {
                delete(trial, topic);
            }
            FaultSteps.passTime(trial);
        }
    }

    /** Opens any consumer or, at times, one of an exclusive queue or of a queue with sticky groups. */
    static void openConsumer(TrialContext trial) {
        if (trial.has(ModelTestFeature.GROUPS) && trial.has(ModelTestFeature.EXCLUSIVE_CONSUMERS) && trial.oneIn(5)) {
            joinGroupOwner(trial, EXCLUSIVE, "exclusive");
        } else if (trial.has(ModelTestFeature.GROUPS) && trial.oneIn(5)) {
            joinGroupOwner(trial, STICKY, "stickyGroups");
        } else {
            ConsumerSteps.open(trial);
        }
    }

    /** A consumer joins a queue with this property while another has messages of groups, and more of them follow. */
    private static void joinGroupOwner(TrialContext trial, ModelDestinationName name, String property) {
        if (consumersOf(trial, name).size() > MAX_STANDBYS) {
            return;
        }
        setProperties(trial, name, Map.of(property, "true"));
        for (int round = 0; round < 2; round++) {
            ModelQueue queue = trial.topology.sourcesOf(name).get(0);
            ConsumerSteps.open(trial, ConsumerSteps.rejoin(trial, queue, trial.pick(trial.sessions())));
            trial.verify();
            sendTo(trial, name);
            consumersOf(trial, name).forEach(consumer -> ConsumerSteps.receive(trial, consumer, 8));
        }
    }

    private static List<ModelConsumer> consumersOf(TrialContext trial, ModelDestinationName queue) {
        return ConsumerSteps.openConsumers(trial).stream()
                .filter(consumer -> consumer.source().modelDestinationName().equals(queue))
                .toList();
    }

    /** Comparing lets the broker's timers run. Where the model allows it, the next step comes before they do. */
    private static void verifyIfNeeded(TrialContext trial) {
        if (trial.hasCrashed() || !trial.model.schedules().all().isEmpty()) {
            trial.verify();
        }
    }

    private static void setProperties(
            TrialContext trial, ModelDestinationName destination, Map<String, String> changes) {
        AdminSteps.setProperties(trial, destination, changes);
        trial.verify();
    }

    private static void sendTo(TrialContext trial, ModelDestinationName destination) {
        ProducerSteps.sendTo(trial, destination);
        trial.verify();
    }

    private static void delete(TrialContext trial, ModelDestinationName topic) {
        if (trial.topology.find(topic) != null) {
            AdminSteps.delete(trial, topic);
            if (trial.topology.isRestricted(topic)) {
                // The pattern's limits now apply to what wildcard subscriptions have of it, and may evict at once.
                trial.verify();
            }
            verifyIfNeeded(trial);
        }
    }

    /** The consumer has had no credit, so it holds nothing. */
    private static void close(TrialContext trial, ModelConsumer consumer) {
        if (ConsumerSteps.openConsumers(trial).contains(consumer)) {
            ConsumerSteps.close(trial, consumer, List.of());
        }
    }

    private static void end(TrialContext trial, ModelConsumer consumer) {
        ModelQueue source = consumer.source();
        close(trial, consumer);
        if (source.isDurable() && trial.topology.sources().contains(source)) {
            ConsumerSteps.unsubscribe(trial, source);
            verifyIfNeeded(trial);
        }
    }

    /**
     * Writes about as much as is retained, so that a backlog or a transaction may lie across the log's start, and reads
     * that.
     */
    static void outgrowRetention(TrialContext trial) {
        boolean isAffordable = trial.topology.sources().size() < MAX_SOURCES
                && (trial.topology.find(ARCHIVE) == null
                        || trial.model.history().messages(ARCHIVE).size() < MAX_ARCHIVED);
        if (!isAffordable) {
            return;
        }
        int retained = trial.pick(List.of(200_000, 700_000, 700_000));
        limitRetention(trial, retained);
        if (trial.oneIn(4)) {
            leaveBacklog(trial);
            HistorySteps.seek(trial, point(trial), ARCHIVE::equals);
            return;
        }
        // Older messages that wait would hold the log's start where the transaction begins.
        ProducerSteps.churn(trial);
        trial.verify();
        interleave(trial, trial.random.nextInt(retained * 3 / 4, retained * 5 / 4));
        long fromMs = point(trial);
        if (HistorySteps.canSubscribe(trial, ARCHIVE, fromMs)) {
            HistorySteps.subscribe(trial, ConsumerSteps.durable(trial, ARCHIVE, "past", fromMs));
        }
    }

    /**
     * Other traffic turns the log over, so that a destination's history is archived or copied again, and that is read.
     */
    static void outlastOtherTraffic(TrialContext trial) {
        ModelDestinationName retained = trial.existing(modelDestinationName -> !modelDestinationName.isPattern()
                && !modelDestinationName.isTemporary()
                && trial.model.history().isRetained(modelDestinationName, ModelConsumerSpec.START)
                && !trial.model.history().messages(modelDestinationName).isEmpty());
        if (retained == null) {
            return;
        }
        ProducerSteps.turnLogOver(trial);
        HistorySteps.search(trial, retained);
        HistorySteps.replay(trial, retained::equals);
    }

    private static long point(TrialContext trial) {
        return trial.oneIn(4) ? trial.ticksMs.get(trial.ticksMs.size() - 1) : ModelConsumerSpec.START;
    }

    private static void leaveBacklog(TrialContext trial) {
        ModelConsumer consumer =
                ConsumerSteps.open(trial, ConsumerSteps.durable(trial, ARCHIVE, "away", ModelConsumerSpec.NOW));
        close(trial, consumer);
        sendTo(trial, ARCHIVE);
        ProducerSteps.turnLogOver(trial);
    }

    private static void limitRetention(TrialContext trial, int length) {
        Map<String, String> changes = new TreeMap<>(Map.of("retentionMs", "0", "retentionBytes", "" + length));

        changes.putAll(ProducerSteps.UNLIMITED);
        changes.put("paused", null);
        changes.put("lastValueKey", null);
        setProperties(trial, ARCHIVE, changes);
    }

    /** Sends about so many bytes, some of them in one long transaction if there can be any. */
    private static void interleave(TrialContext trial, int length) {
        ModelSessionId session = ProducerSteps.transactedSession(trial);
        for (int sent = 0; sent < length; ) {
            int size = trial.random.nextInt(1, 7) * RandomDestinationProperties.BYTE_UNIT;
            List<ModelMessage> messages = List.of(trial.messages.filler(ARCHIVE, size));
            if (session != null && (sent == 0 || trial.oneIn(4))) {
                ProducerSteps.sendInTransaction(trial, session, messages);
            } else {
                ProducerSteps.send(trial, ProducerSteps.plainSession(trial), messages);
            }
            trial.verify();
            sent += size;
        }
        FaultSteps.passTime(trial, 1);
        trial.verify();
        if (session != null) {
            SettlementSteps.commit(trial, session);
            trial.verify();
        }
    }
}
