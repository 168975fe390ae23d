package io.epona.broker.users;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.pattern.QueueTemplates;
import io.epona.protocol.Protocol;
import io.epona.protocol.Wildcards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the destinations whose messages the broker may have moved to a queue: as dead letters, as expired messages, or
 * into quarantine. It is as thread-safe as the functions that it is given.
 */
public final class DeadLetterSources {
    /** Stands for all temporary queues and topics. */
    private static final PermissionScope TEMPORARY =
            PermissionScope.queue(Protocol.TEMPORARY_PREFIX + Wildcards.ANY_WORDS);

    /** The forms of a temporary destination's name, without and with shards. */
    private static final List<String> TEMPORARY_SAMPLES =
            List.of(Protocol.TEMPORARY_PREFIX + "id", Protocol.TEMPORARY_PREFIX + "shard0.id");

    /** Knows no dead-letter queues, so that the first matching rule decides about every queue. */
    public static final DeadLetterSources NONE = new DeadLetterSources(Map::of, _ -> false);

    /** The sources under the default settings. */
    static final DeadLetterSources DEFAULT = of(DestinationSettings.DEFAULT);

    private final Set<String> templates = new LinkedHashSet<>();
    private final Map<String, List<PermissionScope>> ofSharedQueues = new HashMap<>();
    private final Supplier<Map<String, List<PermissionScope>>> byProperties;
    private final Predicate<String> hasTopic;

    private DeadLetterSources(Supplier<Map<String, List<PermissionScope>>> byProperties, Predicate<String> hasTopic) {
        this.byProperties = byProperties;
        this.hasTopic = hasTopic;
    }

    /**
     * @param byProperties returns the destinations with properties of their own, by the queue that their messages go to
     * @param hasTopic whether a topic exists that has a name, or matches a pattern
     */
    public DeadLetterSources(
            DestinationSettings settings,
            Supplier<Map<String, List<PermissionScope>>> byProperties,
            Predicate<String> hasTopic) {
        this(byProperties, hasTopic);
        // The default always counts, because dead letters stay where they are when the settings change.
        templates.add(DeliveryPolicy.DEFAULT.deadLetterQueue());
        for (DestinationSettings.Rule rule : settings.rules()) {
            add(rule.policy(), named(rule.pattern().text()));
        }
        TEMPORARY_SAMPLES.forEach(name -> add(settings.policy(name), List.of(TEMPORARY)));
        add(DestinationSettings.QUARANTINE_QUEUE, named(Wildcards.ANY_WORDS));
        add(DestinationSettings.QUARANTINE_QUEUE, List.of(TEMPORARY));
    }

    /** Returns the sources that these settings name, without those that only a running broker knows. */
    public static DeadLetterSources of(DestinationSettings settings) {
        return new DeadLetterSources(settings, Map::of, _ -> false);
    }

    private void add(DeliveryPolicy policy, List<PermissionScope> sources) {
        add(policy.deadLetterQueue(), sources);
        add(policy.expiryQueue(), sources);
    }

    private void add(String target, List<PermissionScope> sources) {
        if (target.indexOf(QueueTemplates.PLACEHOLDER) >= 0) {
            templates.add(target);
        } else if (!target.isEmpty()) {
            ofSharedQueues.computeIfAbsent(target, _ -> new ArrayList<>()).addAll(sources);
        }
    }

    /** A queue and a topic of the same name share their settings, and so their dead-letter queue. */
    private static List<PermissionScope> named(String name) {
        return List.of(PermissionScope.queue(name), PermissionScope.topic(name));
    }

    /** Returns the possible sources, whose names may be patterns. Empty for an ordinary queue. */
    List<PermissionScope> of(String queue) {
        List<PermissionScope> sources = new ArrayList<>(ofSharedQueues.getOrDefault(queue, List.of()));
        for (String template : templates) {
            String source = QueueTemplates.sourceOf(template, queue);
            if (source != null) {
                sources.addAll(source.equals(QueueTemplates.TEMPORARY) ? List.of(TEMPORARY) : named(source));
            }
        }
        sources.addAll(byProperties.get().getOrDefault(queue, List.of()));
        return sources;
    }

    /** Returns the sources of all queues that match a pattern. A queue that is known by name stands for its own. */
    List<PermissionScope> ofAll(String pattern) {
        List<PermissionScope> sources = of(pattern);
        List<String> queues = new ArrayList<>(ofSharedQueues.keySet());
        queues.addAll(byProperties.get().keySet());
        for (String template : templates) {
            queues.add(template.replace(String.valueOf(QueueTemplates.PLACEHOLDER), QueueTemplates.TEMPORARY));
            String source = QueueTemplates.sourcesOfAll(template, pattern);
            if (source != null) {
                sources.addAll(named(source));
            }
        }
        queues.stream()
                .filter(NamePattern.of(pattern)::matches)
                .map(PermissionScope::queue)
                .forEach(sources::add);
        return sources;
    }

    /** Whether a queue is named after the temporary destinations, as {@code DLQ.temporary} is. */
    boolean isOnlyForTemporaries(String queue) {
        return isNamedAfter(queue, QueueTemplates.TEMPORARY);
    }

    /** Whether a template makes a queue's name of a source's. */
    boolean isNamedAfter(String queue, String source) {
        return templates.stream().anyMatch(template -> source.equals(QueueTemplates.sourceOf(template, queue)));
    }

    boolean exists(PermissionScope topic) {
        return hasTopic.test(topic.name());
    }
}
