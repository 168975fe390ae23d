package io.epona.broker.settings;

import io.epona.broker.settings.pattern.QueueTemplates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Settings of queues and topics. Unlike a pattern in the configuration file, a rule has a value for every setting. To
 * share values, derive a narrow rule's from the broad rule's, as in {@code common.withMaxDeliveries(5)}.
 *
 * @param isAutoCreated whether a destination is created on first use
 * @param rules rules by name pattern; the first match applies, and without one {@link DeliveryPolicy#DEFAULT}
 */
public record DestinationSettings(boolean isAutoCreated, List<Rule> rules) {
    /** Destinations are created on first use, and have the default policy. */
    public static final DestinationSettings DEFAULT = new DestinationSettings(true, List.of());

    /** The queue to which the broker moves damaged messages. No rule applies to it. */
    public static final String QUARANTINE_QUEUE = "epona.quarantine";

    /** The settings for the destinations that match a pattern. */
    public record Rule(
            NamePattern pattern,
            DeliveryPolicy policy,
            DestinationLimits limits,
            Retention retention,
            Tracking tracking,
            DuplicateDetection duplicateDetection,
            Addressing addressing,
            AutoDeletion autoDeletion,
            ConsumerLimits consumerLimits,
            MessageGrouping grouping) {
        /** Without sticky groups. */
        public Rule(
                NamePattern pattern,
                DeliveryPolicy policy,
                DestinationLimits limits,
                Retention retention,
                Tracking tracking,
                DuplicateDetection duplicateDetection,
                Addressing addressing,
                AutoDeletion autoDeletion,
                ConsumerLimits consumerLimits) {
            this(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    addressing,
                    autoDeletion,
                    consumerLimits,
                    MessageGrouping.DEFAULT);
        }

        /** Without consumer limits. */
        public Rule(
                NamePattern pattern,
                DeliveryPolicy policy,
                DestinationLimits limits,
                Retention retention,
                Tracking tracking,
                DuplicateDetection duplicateDetection,
                Addressing addressing,
                AutoDeletion autoDeletion) {
            this(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    addressing,
                    autoDeletion,
                    ConsumerLimits.NONE);
        }

        /** With default addressing and auto-deletion. */
        public Rule(
                NamePattern pattern,
                DeliveryPolicy policy,
                DestinationLimits limits,
                Retention retention,
                Tracking tracking,
                DuplicateDetection duplicateDetection) {
            this(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    Addressing.DEFAULT,
                    AutoDeletion.DEFAULT);
        }

        /** Returns a copy with this addressing. */
        public Rule with(Addressing newAddressing) {
            return new Rule(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    newAddressing,
                    autoDeletion,
                    consumerLimits,
                    grouping);
        }

        /** Returns a copy with this auto-deletion. */
        public Rule with(AutoDeletion newDeletion) {
            return new Rule(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    addressing,
                    newDeletion,
                    consumerLimits,
                    grouping);
        }

        /** Returns a copy with these consumer limits. */
        public Rule with(ConsumerLimits newLimits) {
            return new Rule(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    addressing,
                    autoDeletion,
                    newLimits,
                    grouping);
        }

        /** Returns a copy with this assignment of message groups. */
        public Rule with(MessageGrouping newGrouping) {
            return new Rule(
                    pattern,
                    policy,
                    limits,
                    retention,
                    tracking,
                    duplicateDetection,
                    addressing,
                    autoDeletion,
                    consumerLimits,
                    newGrouping);
        }

        /** With default duplicate detection. */
        public Rule(
                NamePattern pattern,
                DeliveryPolicy policy,
                DestinationLimits limits,
                Retention retention,
                Tracking tracking) {
            this(pattern, policy, limits, retention, tracking, DuplicateDetection.DEFAULT);
        }

        /** Without limits or retention. */
        public Rule(NamePattern pattern, DeliveryPolicy policy) {
            this(pattern, policy, DestinationLimits.NONE, Retention.NONE);
        }

        /** With default tracking. */
        public Rule(NamePattern pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention) {
            this(pattern, policy, limits, retention, Tracking.DEFAULT);
        }
    }

    /** Copies the rules. */
    public DestinationSettings {
        rules = List.copyOf(rules);
    }

    /** Returns a copy with auto-creation turned on or off. */
    public DestinationSettings autoCreated(boolean isNowAutoCreated) {
        return new DestinationSettings(isNowAutoCreated, rules);
    }

    /** Returns a copy with one more rule at the end, without limits. */
    public DestinationSettings with(String pattern, DeliveryPolicy policy) {
        return with(pattern, policy, DestinationLimits.NONE);
    }

    /** Returns a copy with one more rule at the end, without retention. */
    public DestinationSettings with(String pattern, DeliveryPolicy policy, DestinationLimits limits) {
        return with(pattern, policy, limits, Retention.NONE);
    }

    /** Returns a copy with one more rule at the end, with default tracking. */
    public DestinationSettings with(
            String pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention) {
        return with(pattern, policy, limits, retention, Tracking.DEFAULT);
    }

    /** Returns a copy with one more rule at the end, with default duplicate detection. */
    public DestinationSettings with(
            String pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention, Tracking tracking) {
        return with(new Rule(NamePattern.of(pattern), policy, limits, retention, tracking));
    }

    /** Returns a copy with one more rule at the end. */
    public DestinationSettings with(Rule rule) {
        List<Rule> more = new ArrayList<>(rules);
        more.add(rule);
        return new DestinationSettings(isAutoCreated, more);
    }

    /** Whether any policy uses this queue as its dead-letter or expiry queue. */
    public boolean isForDeadLetters(String queue) {
        for (Rule rule : rules) {
            if (isForDeadLetters(queue, rule.policy())) {
                return true;
            }
        }
        return isForDeadLetters(queue, DeliveryPolicy.DEFAULT);
    }

    private boolean isForDeadLetters(String queue, DeliveryPolicy policy) {
        return isFor(policy, QueueTemplates.sourceOf(policy.deadLetterQueue(), queue))
                || isFor(policy, QueueTemplates.sourceOf(policy.expiryQueue(), queue));
    }

    private boolean isFor(DeliveryPolicy policy, String source) {
        return source != null && (source.isEmpty() || policy(source).equals(policy));
    }

    /** Whether a wildcard rule applies to a queue whose name fits that same rule's dead-letter or expiry queue. */
    public boolean isOwnDeadLetterQueue(String queue) {
        Rule rule = rule(queue);
        return rule != null
                && NamePattern.isPattern(rule.pattern().text())
                && (QueueTemplates.sourceOf(rule.policy().deadLetterQueue(), queue) != null
                        || QueueTemplates.sourceOf(rule.policy().expiryQueue(), queue) != null);
    }

    /** Whether the rule for a queue has its exact name, or its own {@code maxDeliveries} or {@code deadLetterQueue}. */
    public boolean setsDeliveryLimit(String queue) {
        Rule rule = rule(queue);
        return rule != null
                && (!NamePattern.isPattern(rule.pattern().text())
                        || rule.policy().maxDeliveries() != DeliveryPolicy.DEFAULT.maxDeliveries()
                        || !rule.policy().deadLetterQueue().equals(DeliveryPolicy.DEFAULT.deadLetterQueue()));
    }

    /** The policy for a destination. */
    public DeliveryPolicy policy(String destination) {
        Rule rule = rule(destination);
        return rule == null ? DeliveryPolicy.DEFAULT : rule.policy();
    }

    /** The limits of a destination. */
    public DestinationLimits limits(String destination) {
        Rule rule = rule(destination);
        return rule == null ? DestinationLimits.NONE : rule.limits();
    }

    /** How long the log retains a destination's consumed messages. */
    public Retention retention(String destination) {
        Rule rule = rule(destination);
        return rule == null ? Retention.NONE : rule.retention();
    }

    /** How a destination's messages are indexed and traced. */
    public Tracking tracking(String destination) {
        Rule rule = rule(destination);
        return rule == null ? Tracking.DEFAULT : rule.tracking();
    }

    /** How a destination recognizes duplicates. */
    public DuplicateDetection duplicateDetection(String destination) {
        Rule rule = rule(destination);
        return rule == null ? DuplicateDetection.DEFAULT : rule.duplicateDetection();
    }

    /** How AMQP and STOMP addresses with this name are interpreted. */
    public Addressing addressing(String destination) {
        Rule rule = rule(destination);
        return rule == null ? Addressing.DEFAULT : rule.addressing();
    }

    /** When a destination is deleted for being idle. */
    public AutoDeletion autoDeletion(String destination) {
        Rule rule = rule(destination);
        return rule == null ? AutoDeletion.DEFAULT : rule.autoDeletion();
    }

    /** The delivery rate and the acknowledgement timeout of a destination. */
    public ConsumerLimits consumerLimits(String destination) {
        Rule rule = rule(destination);
        return rule == null ? ConsumerLimits.NONE : rule.consumerLimits();
    }

    /** How a destination assigns message groups. */
    public MessageGrouping grouping(String destination) {
        Rule rule = rule(destination);
        return rule == null ? MessageGrouping.DEFAULT : rule.grouping();
    }

    /** Returns the pattern of the rule that applies to a destination; empty if the defaults apply. */
    public Optional<String> patternOf(String destination) {
        return Optional.ofNullable(rule(destination)).map(rule -> rule.pattern().text());
    }

    private Rule rule(String destination) {
        if (destination.equals(QUARANTINE_QUEUE)) {
            // The limits of a wildcard rule must not evict quarantined messages.
            return null;
        }
        for (Rule rule : rules) {
            if (rule.pattern().matches(destination)) {
                return rule;
            }
        }
        return null;
    }
}
