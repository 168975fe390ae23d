package io.epona.server.journal;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.settings.Route;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedXaOutcome;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds what a client cannot reproduce of an export, before an import into a running broker changes anything. */
final class OnlineImportDifferences {
    private final List<String> differences = new ArrayList<>();

    private OnlineImportDifferences() {}

    /** Describes the differences that remain with exact targets, one kind per line. */
    static List<String> of(ExportFileSurvey survey, ExactTargets exact, int messageLimit)
            throws IOException, InvalidImportException {
        OnlineImportDifferences found = ofState(survey);
        found.add(
                "messages miss a subscription that is deleted, changed or hidden from this user, or have malformed"
                        + " properties and are published to all: messages=",
                exact.countInexact(survey.file().newReader(), messageLimit));
        return found.differences;
    }

    private static OnlineImportDifferences ofState(ExportFileSurvey survey) {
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
        return found;
    }

    static long countRoutes(BrokerDefinitions definitions) {
        return definitions.destinations().values().stream()
                .flatMap(each -> each.properties().keySet().stream())
                .filter(Route::isKey)
                .count();
    }

    /**
     * Describes the differences if the messages are sent like any others, one kind per line.
     *
     * @param current the broker's definitions; null if they are unknown
     */
    static List<String> ofPlainSends(ExportFileSurvey survey, BrokerDefinitions current)
            throws IOException, InvalidImportException {
        OnlineImportDifferences found = ofState(survey);
        if (current != null) {
            found.add(
                    "the broker's routes apply to the imported messages, and may copy them again: routes=",
                    countRoutes(current));
        }
        if (current == null) {
            found.add("topic messages are published to all current subscribers: messages=", survey.topicCount());
        } else if (survey.topicCount() > 0) {
            DurableSubscribers subscribers =
                    DurableSubscribers.of(current, survey.state().definitions());
            found.add(
                    "topic messages are published, and so reach other durable subscriptions than those that had them:"
                            + " messages=",
                    countMisrouted(survey.file().newReader(), subscribers));
        }
        return found.differences;
    }

    private void add(String difference, long count) {
        if (count > 0) {
            differences.add(difference + count);
        }
    }

    private static long countMisrouted(ExportFileReader reader, DurableSubscribers subscribers)
            throws IOException, InvalidImportException {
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
