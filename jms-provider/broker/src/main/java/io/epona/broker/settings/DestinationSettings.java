package io.epona.broker.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * Settings of queues and topics.
 *
 * @param isAutoCreated whether a destination that is used and does not exist is created
 * @param rules policies by patterns of names; the first whose pattern matches holds, else {@link DeliveryPolicy#DEFAULT}
 */
public record DestinationSettings(boolean isAutoCreated, List<Rule> rules) {
    /** Destinations are created on first use, and have the default policy. */
    public static final DestinationSettings DEFAULT = new DestinationSettings(true, List.of());

    /** The queue to which the broker moves damaged messages. No rule applies to it. */
    public static final String QUARANTINE_QUEUE = "epona.quarantine";

    /**
     * A policy for the destinations of certain names, how much they keep, how long the log keeps what they had, and how that is
     * found.
     */
    public record Rule(
            NamePattern pattern,
            DeliveryPolicy policy,
            DestinationLimits limits,
            Retention retention,
            Tracking tracking) {
        /** Without limits or retention. */
        public Rule(NamePattern pattern, DeliveryPolicy policy) {
            this(pattern, policy, DestinationLimits.NONE, Retention.NONE);
        }

        /** With the usual tracking. */
        public Rule(NamePattern pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention) {
            this(pattern, policy, limits, retention, Tracking.DEFAULT);
        }
    }

    /** Copies the rules. */
    public DestinationSettings {
        rules = List.copyOf(rules);
    }

    /** These with or without creation on first use. */
    public DestinationSettings autoCreated(boolean isNowAutoCreated) {
        return new DestinationSettings(isNowAutoCreated, rules);
    }

    /** These and one more rule, which comes last and sets no limits. */
    public DestinationSettings with(String pattern, DeliveryPolicy policy) {
        return with(pattern, policy, DestinationLimits.NONE);
    }

    /** These and one more rule, which comes last and retains nothing. */
    public DestinationSettings with(String pattern, DeliveryPolicy policy, DestinationLimits limits) {
        return with(pattern, policy, limits, Retention.NONE);
    }

    /** These and one more rule, which comes last, with the usual tracking. */
    public DestinationSettings with(
            String pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention) {
        return with(pattern, policy, limits, retention, Tracking.DEFAULT);
    }

    /** These and one more rule, which comes last. */
    public DestinationSettings with(
            String pattern, DeliveryPolicy policy, DestinationLimits limits, Retention retention, Tracking tracking) {
        List<Rule> more = new ArrayList<>(rules);
        more.add(new Rule(NamePattern.of(pattern), policy, limits, retention, tracking));
        return new DestinationSettings(isAutoCreated, more);
    }

    /** Whether some policy has messages given up to this queue. */
    public boolean isForDeadLetters(String queue) {
        for (Rule rule : rules) {
            if (isForDeadLetters(queue, rule.policy())) {
                return true;
            }
        }
        return isForDeadLetters(queue, DeliveryPolicy.DEFAULT);
    }

    private boolean isForDeadLetters(String queue, DeliveryPolicy policy) {
        return isFor(policy, DeliveryPolicy.sourceOf(policy.deadLetterQueue(), queue))
                || isFor(policy, DeliveryPolicy.sourceOf(policy.expiryQueue(), queue));
    }

    private boolean isFor(DeliveryPolicy policy, String source) {
        return source != null && (source.isEmpty() || policy(source).equals(policy));
    }

    /** Whether a wildcard rule applies to a queue whose name fits that same rule's dead-letter or expiry queue. */
    public boolean isOwnDeadLetterQueue(String queue) {
        Rule rule = rule(queue);
        return rule != null
                && NamePattern.isPattern(rule.pattern().text())
                && (DeliveryPolicy.sourceOf(rule.policy().deadLetterQueue(), queue) != null
                        || DeliveryPolicy.sourceOf(rule.policy().expiryQueue(), queue) != null);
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

    /** How much a destination keeps. */
    public DestinationLimits limits(String destination) {
        Rule rule = rule(destination);
        return rule == null ? DestinationLimits.NONE : rule.limits();
    }

    /** How long the log keeps messages of a destination that nobody needs any more. */
    public Retention retention(String destination) {
        Rule rule = rule(destination);
        return rule == null ? Retention.NONE : rule.retention();
    }

    /** How messages of a destination are found again, and followed. */
    public Tracking tracking(String destination) {
        Rule rule = rule(destination);
        return rule == null ? Tracking.DEFAULT : rule.tracking();
    }

    private Rule rule(String destination) {
        if (destination.equals(QUARANTINE_QUEUE)) {
            // A pattern with limits would evict what must not be deleted unasked.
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
