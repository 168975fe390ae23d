package io.epona.jms.admin;

import io.epona.protocol.Protocol;
import io.epona.protocol.SelectorLiteral;
import io.epona.protocol.Wildcards;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Returns the dead letters of a queue, with one move for each queue or durable subscription that they came from. For
 * one thread; methods block.
 */
final class DeadLetterReturn {
    private static final String DESTINATION = "JMS_Epona_OriginalDestination";
    private static final String CLIENT_ID = "JMS_Epona_OriginalClientId";
    private static final String SUBSCRIPTION = "JMS_Epona_OriginalSubscription";
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    private final EponaAdmin admin;
    private final String queue;
    private final String selector;

    DeadLetterReturn(EponaAdmin admin, String queue, String selector) {
        this.admin = admin;
        this.queue = queue;
        this.selector = selector;
    }

    DeadLettersReturned run(long limit, LongConsumer progress) throws JMSException {
        List<MoveTarget> origins = new ArrayList<>();
        long leftWithoutOrigin = 0;
        for (Map.Entry<MoveTarget, Long> origin : countByOrigin().entrySet()) {
            if (origin.getKey() != null && canReturnTo(origin.getKey())) {
                origins.add(origin.getKey());
            } else {
                leftWithoutOrigin += origin.getValue();
            }
        }
        MessageMove move = new MessageMove(admin, queue, limit, progress);
        for (int i = 0; i < origins.size() && !move.isAtLimit(); i++) {
            MoveTarget origin = origins.get(i);
            if (origin.isQueue() && admin.queue(origin.destination()) == null) {
                admin.createQueue(origin.destination());
            }
            move.to(origin, selectorOf(origin));
        }
        MessagesHandled moved = move.result();
        return new DeadLettersReturned(moved.count(), moved.leftInFlight(), leftWithoutOrigin);
    }

    /** The key null counts the messages that name neither a queue nor a subscription. */
    private Map<MoveTarget, Long> countByOrigin() throws JMSException {
        // This fails for a missing queue, which browsing would create.
        admin.forEachRow(ReportType.BROWSABLE_QUEUE.name(), queue, row -> {});
        Map<MoveTarget, Long> counts = new LinkedHashMap<>();
        try {
            for (Enumeration<Message> messages = admin.shards().browse(queue, selector); messages.hasMoreElements(); ) {
                counts.merge(originOf(messages.nextElement()), 1L, Long::sum);
            }
        } catch (JMSRuntimeException e) {
            throw e.getCause() instanceof JMSException cause
                    ? cause
                    : new JMSException(e.getMessage(), e.getErrorCode());
        }
        return counts;
    }

    private static MoveTarget originOf(Message message) throws JMSException {
        String destination = textOf(message, DESTINATION);
        String subscription = textOf(message, SUBSCRIPTION);
        if (destination.startsWith(QUEUE)) {
            return MoveTarget.ofQueue(destination.substring(QUEUE.length()));
        }
        return destination.startsWith(TOPIC) && !subscription.isEmpty()
                ? new MoveTarget(destination.substring(TOPIC.length()), textOf(message, CLIENT_ID), subscription)
                : null;
    }

    private static String textOf(Message message, String property) throws JMSException {
        return message.getObjectProperty(property) instanceof String text ? text : "";
    }

    /** A queue can be created again. A subscription cannot, because its definition is gone with it. */
    private boolean canReturnTo(MoveTarget origin) throws JMSException {
        String name = origin.destination();
        if (name.isEmpty() || name.startsWith(Protocol.TEMPORARY_PREFIX) || Wildcards.isPattern(name)) {
            return false;
        } else if (origin.isQueue()) {
            return !name.equals(queue);
        }
        try {
            DurableSubscriptionInfo found = admin.durableSubscriptions().find(origin.clientId(), origin.subscription());
            return found != null && Wildcards.matches(Wildcards.words(found.topic()), Wildcards.words(name));
        } catch (JMSSecurityException e) {
            // The lookup asks for receive, which is not enough. The move is denied too, and names what it needs.
            return true;
        }
    }

    private String selectorOf(MoveTarget origin) {
        String condition = origin.isQueue()
                ? equality(DESTINATION, QUEUE + origin.destination())
                : String.join(
                        " AND ",
                        equality(DESTINATION, TOPIC + origin.destination()),
                        equality(SUBSCRIPTION, origin.subscription()),
                        origin.clientId().isEmpty() ? CLIENT_ID + " IS NULL" : equality(CLIENT_ID, origin.clientId()));
        return selector.isBlank() ? condition : "(" + selector + ") AND " + condition;
    }

    private static String equality(String property, String value) {
        return property + " = " + SelectorLiteral.of(value);
    }
}
