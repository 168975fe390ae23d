package io.epona.broker.destination.policy;

import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.pattern.QueueTemplates;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.List;

/**
 * Where a destination's dead letters go, and which queues keep theirs.
 *
 * <p>Two rules keep a dead letter from moving on to {@code DLQ.DLQ.orders} by accident:
 *
 * <ol>
 *   <li>A dead-letter or expiry queue redelivers without limit, unless its properties or the configuration file set
 *       {@code maxDeliveries} or {@code deadLetterQueue} for it.
 *   <li>The dead-letter settings of a wildcard pattern do not apply to that pattern's own dead-letter and expiry
 *       queues, unless such a queue has the corresponding properties itself.
 * </ol>
 */
public final class DeadLetterRoutes {
    /** A longer chain of limits counts as a cycle: patterns can generate new names without end. */
    private static final int MAX_CHAIN = 16;

    private static final List<String> DELIVERY_KEYS = List.of("maxDeliveries", "deadLetterQueue");
    private static final List<String> LIMIT_KEYS =
            List.of("atLimit", "deadLetterQueue", "maxMessages", "maxBytes", "maxAgeMs");

    private final DestinationPolicyResolver policies;

    public DeadLetterRoutes(DestinationPolicyResolver policies) {
        this.policies = policies;
    }

    /** The name of the dead-letter queue, empty for none. */
    public String deadLetterQueue(QueueName source) {
        return policies.policy(source).deadLetterQueueOf(placeholder(source));
    }

    /** The name of the expiry queue, empty for none. */
    public String expiryQueue(QueueName source) {
        return policies.policy(source).expiryQueueOf(placeholder(source));
    }

    /** Whether {@code maxDeliveries} applies to a queue or subscription. */
    public boolean limitsDeliveries(QueueName source) {
        return policies.policy(source).maxDeliveries() != 0 && deadLettersFailures(source);
    }

    /**
     * Whether messages that consumers fail to process may leave a queue or subscription. A dead-letter queue keeps
     * them.
     */
    public boolean deadLettersFailures(QueueName source) {
        String name = source.destination();
        if (source.isTopic()) {
            return true;
        } else if (deadLetterQueue(source).equals(name)) {
            return false;
        }
        DestinationSettings settings = policies.settingsOf(name);
        return hasProperty(name, DELIVERY_KEYS)
                || !settings.isOwnDeadLetterQueue(name)
                        && (settings.setsDeliveryLimit(name) || !policies.isForDeadLetters(name));
    }

    /** The queue for the messages that a destination's limit dead-letters; empty if they must stay. */
    public String overflowQueue(QueueName source) {
        String first = nextOverflow(source);
        List<String> chain = new ArrayList<>();
        for (String next = first; !next.isEmpty() && !chain.contains(next); ) {
            if (!source.isTopic() && next.equals(source.destination()) || chain.size() == MAX_CHAIN) {
                return "";
            }
            chain.add(next);
            next = nextOverflow(QueueName.ofQueue(next));
        }
        return isValid(first) ? first : "";
    }

    private String nextOverflow(QueueName source) {
        String name = source.destination();
        DestinationLimits limits = policies.limits(name, source.isTopic());
        boolean isExempt = !source.isTopic()
                && policies.settingsOf(name).isOwnDeadLetterQueue(name)
                && !hasProperty(name, LIMIT_KEYS);
        return limits.isAny() && limits.atLimit() == AtLimit.DEAD_LETTER && !isExempt ? deadLetterQueue(source) : "";
    }

    private boolean hasProperty(String queue, List<String> keys) {
        return keys.stream().anyMatch(policies.properties(queue, false).values()::containsKey);
    }

    /** Rejects a name that no dead-letter or expiry queue can have. */
    public static void checkName(String name) throws RequestRejectedException {
        DestinationNameValidator.check(name);
        if (name.startsWith(Protocol.TEMPORARY_PREFIX)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "dead-letter or expiry queue must not be temporary: name=" + name);
        }
    }

    private static boolean isValid(String name) {
        try {
            checkName(name);
            return true;
        } catch (RequestRejectedException _) {
            return false;
        }
    }

    private static String placeholder(QueueName source) {
        return source.destination().startsWith(Protocol.TEMPORARY_PREFIX)
                ? QueueTemplates.TEMPORARY
                : source.destination();
    }
}
