package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueStatistics;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells whether the subscriptions of wildcards have a message in a range of numbers. It reads no message and no page,
 * and after the first question about a wildcard its cost does not grow with the subscriptions. Valid for one task of
 * the event loop.
 */
public final class WildcardBacklogs {
    /** If more subscriptions than this have older messages, one of them is assumed to have one in the range. */
    private static final int MAX_PROBES = 32;

    /** For each wildcard, the subscriptions with the oldest messages, in that order. */
    private final Map<Topic, List<Backlog>> oldest = new HashMap<>();

    private record Backlog(long firstNumber, MessageQueue queue) {}

    /** The range is inclusive. */
    boolean mayHold(List<Topic> wildcards, long firstNumber, long lastNumber) {
        for (Topic wildcard : wildcards) {
            List<Backlog> backlogs = oldest.computeIfAbsent(wildcard, WildcardBacklogs::findOldest);
            for (int i = 0; i < backlogs.size() && backlogs.get(i).firstNumber() <= lastNumber; i++) {
                if (i == MAX_PROBES
                        || QueueStatistics.lowestNumberFrom(backlogs.get(i).queue(), firstNumber) <= lastNumber) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Backlog> findOldest(Topic wildcard) {
        return wildcard.ownSubscriptions().stream()
                .filter(queue -> queue.messageCount() > 0)
                .map(queue -> new Backlog(QueueStatistics.lowestNumberFrom(queue, 1), queue))
                .sorted(Comparator.comparingLong(Backlog::firstNumber))
                .limit(MAX_PROBES + 1)
                .toList();
    }
}
