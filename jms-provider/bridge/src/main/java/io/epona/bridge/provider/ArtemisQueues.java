package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.List;
import java.util.Optional;

/** Finds out whether a queue of Artemis keeps what is sent to it. The broker confirms a send that reaches no queue. */
final class ArtemisQueues {
    private ArtemisQueues() {}

    /** @param name an address, or {@code address::queue} */
    static void checkRouting(Session session, String name) throws JMSException {
        String[] parts = name.split("::", 2);
        List<String> queues = ((List<?>) call(query(session, "addressQuery", parts[0]), "getQueueNames"))
                .stream().map(Object::toString).toList();
        if (parts.length == 1 ? queues.isEmpty() : !queues.contains(parts[1])) {
            throw new InvalidDestinationException(
                    "Artemis would drop the messages, since the address has no such queue: name=" + name);
        }
    }

    static Optional<String> findDiscardPolicy(Session session, String name) throws JMSException {
        Object queue = query(session, "queueQuery", name);
        if (!name.equals(String.valueOf(call(queue, "getAddress")))) {
            return Optional.of("it is not bound to the address of its name");
        } else if (call(queue, "getFilterString") != null) {
            return Optional.of("it has a filter");
        } else if (!(Boolean) call(queue, "isDurable") || (Boolean) call(queue, "isPurgeOnNoConsumers")) {
            return Optional.of("it is not durable, or is purged without consumers");
        }
        boolean replaces = call(queue, "getRingSize") instanceof Long size && size >= 0
                || call(queue, "getLastValueKey") != null
                || Boolean.TRUE.equals(call(queue, "isLastValue"));
        return replaces ? Optional.of("it is a ring queue or a last-value queue") : Optional.empty();
    }

    private static Object query(Session session, String method, String name) throws JMSException {
        Object core = call(session, "getCoreSession");
        Class<?> string = Reflection.load(core, ArtemisProvider.PACKAGE + "api.core.SimpleString");
        return call(core, method, call(string, "toSimpleString", name));
    }
}
