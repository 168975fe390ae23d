package io.epona.server.journal;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.settings.Route;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedXaOutcome;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Finds what a client cannot reproduce of an export, before an import into a running broker changes anything. */
final class OnlineImportDifferences {
    private final List<String> differences = new ArrayList<>();
    private final DurableSubscribers subscribers = new DurableSubscribers();

    private OnlineImportDifferences() {}

    /**
     * Describes the differences, one kind per line.
     *
     * @param current the broker's definitions; null if they are unknown
     */
    static List<String> of(ExportFileSurvey survey, BrokerDefinitions current)
            throws IOException, InvalidImportException {
        OnlineImportDifferences found = new OnlineImportDifferences();
        ExportedBrokerState state = survey.state();
        found.add(
                "prepared XA branches are lost with what they sent, and what they consumed is delivered again: branches=",
                state.branches().size());
        found.add(
                "heuristic XA outcomes are lost: outcomes=",
                state.outcomes().stream().filter(ExportedXaOutcome::isHeuristic).count());
        if (state.shard() != null) {
            found.differences.add("the broker does not become the exported shard: shard="
                    + state.shard().shard());
        }
        found.add(
                "cross-shard transactions are lost on this shard: transactions=",
                state.crossShardTransactions().size());
        found.add(
                "destinations and subscriptions no longer count against their creators' quotas: destinations=",
                state.creators().size());
        found.add("retained messages that were consumed are lost: messages=", survey.consumedCount());
        found.add(
                "subscriptions do not receive the history that they had yet to read: subscriptions=",
                state.catchUps().stream()
                        .map(ExportedBrokerState.CatchUp::subscription)
                        .distinct()
                        .count());
        found.add(
                "delivery counts, and redelivery delays in subscriptions, are reset: messages=",
                survey.redeliveredCount());
        if (current != null) {
            found.add(
                    "the broker's routes apply to the imported messages, and may copy them again: routes=",
                    current.destinations().values().stream()
                            .flatMap(each -> each.properties().keySet().stream())
                            .filter(Route::isKey)
                            .count());
        }
        if (current == null) {
            found.add("topic messages are published to all current subscribers: messages=", survey.topicCount());
        } else if (survey.topicCount() > 0) {
            found.addSubscribers(current, state.definitions());
            found.add(
                    "topic messages are published, and so reach other durable subscriptions than those that had them:"
                            + " messages=",
                    found.countMisrouted(survey.file().newReader()));
        }
        return found.differences;
    }

    /**
     * Counts the messages that a broker before wire protocol 21 would check for duplicates.
     *
     * @param current the broker's definitions; null if they are unknown
     */
    static long countDuplicateIds(ExportFileSurvey survey, BrokerDefinitions current)
            throws IOException, InvalidImportException {
        Set<String> keys = new HashSet<>(Set.of(DuplicateDetection.DEFAULT.idKey()));
        Stream.of(current, survey.state().definitions())
                .filter(Objects::nonNull)
                .flatMap(each -> each.destinations().values().stream())
                .forEach(each -> keys.add(each.properties().get("duplicateIdKey")));
        long count = 0;
        ExportFileReader reader = survey.file().newReader();
        for (Map<String, Object> entry = reader.nextMessage(); entry != null; entry = reader.nextMessage()) {
            if (entry.get("properties") instanceof Map<?, ?> properties
                    && properties.keySet().stream().anyMatch(keys::contains)) {
                count++;
            }
        }
        return count;
    }

    private void add(String difference, long count) {
        if (count > 0) {
            differences.add(difference + count);
        }
    }

    private void addSubscribers(BrokerDefinitions current, BrokerDefinitions imported) {
        Map<SubscriptionKey, DurableSubscriptionDefinition> all = new HashMap<>(current.subscriptions());
        all.putAll(imported.subscriptions());
        all.forEach((key, each) -> subscribers.add(key, each.topic().name(), each.selector()));
    }

    private long countMisrouted(ExportFileReader reader) throws IOException, InvalidImportException {
        MessageImportEncoder encoder = new MessageImportEncoder();
        long count = 0;
        ImportedMessage published = null;
        Set<SubscriptionKey> holders = new HashSet<>();
        for (Map<String, Object> entry = reader.nextMessage(); entry != null; entry = reader.nextMessage()) {
            ImportedMessage message = encoder.write(BrokerImportTarget.asSend(entry));
            if (message.destination().isQueue()
                    || message.branch() != null
                    || message.history().isConsumed()) {
                continue;
            } else if (!message.isCopyOf(published)) {
                count += published == null || subscribers.receivers(published).equals(holders) ? 0 : 1;
                published = message;
                holders.clear();
            }
            message.targets().forEach(each -> holders.add(each.subscription().key()));
        }
        return count + (published == null || subscribers.receivers(published).equals(holders) ? 0 : 1);
    }
}
