package io.epona.broker.destination.policy;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.pattern.PatternTree;
import io.epona.broker.settings.pattern.QueueTemplates;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the configured rule of a name without trying each. Immutable. */
final class DestinationRuleIndex {
    /** For each rule, settings that have only this rule. */
    private final PatternTree<DestinationSettings> byPattern = new PatternTree<>();

    /** The dead-letter and expiry queues that are the same for all destinations of a rule. */
    private final Set<String> deadLetterQueues = new HashSet<>();

    /** The other ones, whose names contain that of their source. */
    private final Set<String> deadLetterTemplates = new HashSet<>();

    private final boolean hasExpiryQueues;

    DestinationRuleIndex(DestinationSettings settings) {
        hasExpiryQueues = settings.rules().stream()
                .anyMatch(rule -> !rule.policy().expiryQueue().isEmpty());
        addDeadLetterQueues(DeliveryPolicy.DEFAULT);
        for (DestinationSettings.Rule rule : settings.rules()) {
            byPattern.add(rule.pattern().text(), DestinationSettings.DEFAULT.with(rule));
            addDeadLetterQueues(rule.policy());
        }
    }

    private void addDeadLetterQueues(DeliveryPolicy policy) {
        for (String name : List.of(policy.deadLetterQueue(), policy.expiryQueue())) {
            if (!name.isEmpty()) {
                (name.indexOf(QueueTemplates.PLACEHOLDER) >= 0 ? deadLetterTemplates : deadLetterQueues).add(name);
            }
        }
    }

    boolean hasExpiryQueues() {
        return hasExpiryQueues;
    }

    /** Like {@link DestinationSettings#isForDeadLetters}. */
    boolean isForDeadLetters(String queue) {
        return deadLetterQueues.contains(queue) || deadLetterTemplates.stream().anyMatch(each -> names(each, queue));
    }

    /** Whether a template names a queue for a destination whose policy has that template. */
    private boolean names(String template, String queue) {
        String source = QueueTemplates.sourceOf(template, queue);
        DeliveryPolicy policy = source == null ? null : of(source).policy(source);
        return policy != null
                && (policy.deadLetterQueue().equals(template)
                        || policy.expiryQueue().equals(template));
    }

    /** Settings with no other rule than the first that matches this name. They answer alike for this name. */
    DestinationSettings of(String name) {
        List<DestinationSettings> matching = byPattern.matching(name);
        return matching.isEmpty() ? DestinationSettings.DEFAULT : matching.getFirst();
    }
}
