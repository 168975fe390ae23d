package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the queues of Artemis. Its JMS client creates any queue that it does not find on the address of that name,
 * and the broker confirms a send that reaches no queue.
 */
final class ArtemisQueues {
    private ArtemisQueues() {}

    /** @param name an address, or {@code address::queue} */
    static void checkRouting(Session session, String name) throws JMSException {
        String[] parts = name.split("::", 2);
        List<String> queues = queuesOf(session, parts[0]);
        if (parts.length == 1 ? queues.isEmpty() : !queues.contains(parts[1])) {
            throw new InvalidDestinationException(
                    "Artemis would drop the messages, since the address has no such queue: name=" + name);
        }
    }

    /** See {@link Provider#checkSourceQueue}. */
    static void checkSource(Session session, String name) throws JMSException {
        String[] parts = name.split("::", 2);
        List<String> queues = queuesOf(session, parts[0]);
        boolean isWrong = parts.length == 1
                ? !queues.isEmpty() && !(Boolean) call(query(session, "queueQuery", name), "isExists")
                : !queues.contains(parts[1]);
        if (isWrong) {
            throw new InvalidDestinationException("source does not exist: name=" + name + " queuesOfAddress="
                    + queues.stream().map(queue -> parts[0] + "::" + queue).toList());
        }
        // Creates nothing, and fails for a missing queue unless the broker creates queues on demand.
        session.createQueue(name);
    }

    /**
     * Fails if the broker purges the source whenever it has no consumer. Closing a consumer or even a browser would
     * then delete its messages, including a batch that is not committed.
     *
     * @param subscription the name of the durable subscription, if the source is a topic
     */
    static void checkNotPurged(Session session, DestinationName source, String subscription) throws JMSException {
        String coreName = (String) call(source.in(session), "getAddress");
        // A subscription's queue is named after the client id and the subscription.
        Optional<String> name = source.isTopic()
                ? queuesOf(session, coreName).stream()
                        .filter(each -> each.endsWith("." + subscription))
                        .findFirst()
                : Optional.of(coreName);
        Object queue = name.isPresent() ? query(session, "queueQuery", name.get()) : null;
        if (queue != null && (Boolean) call(queue, "isExists")) {
            if ((Boolean) call(queue, "isPurgeOnNoConsumers")) {
                throw UndeliverableMessageException.staying("Artemis would purge the queue when the bridge disconnects;"
                        + " turn off purge-on-no-consumers: queue=" + name.get());
            }
        } else if ((Boolean) call(query(session, "addressQuery", coreName), "isDefaultPurgeOnNoConsumers")) {
            throw UndeliverableMessageException.staying("Artemis would purge a new queue when the bridge disconnects;"
                    + " turn off default-purge-on-no-consumers: address=" + coreName);
        }
    }

    /** The name under which the JMS client finds a queue, whatever its address; empty if it does not exist. */
    static Optional<DestinationName> locate(Session session, String name) throws JMSException {
        // The client may add a prefix.
        String coreName = (String) call(session.createQueue(name), "getAddress");
        Object queue = query(session, "queueQuery", coreName);
        if (!(Boolean) call(queue, "isExists")) {
            return Optional.empty();
        }
        String address = call(queue, "getAddress").toString();
        boolean lacksAddress = !name.contains("::")
                && name.equals(coreName)
                && !address.equals(call(queue, "getName").toString());
        return Optional.of(DestinationName.queue(lacksAddress ? address + "::" + name : name));
    }

    private static List<String> queuesOf(Session session, String address) throws JMSException {
        return ((List<?>) call(query(session, "addressQuery", address), "getQueueNames"))
                .stream().map(Object::toString).sorted().toList();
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
        Class<?> string = Reflection.load(core, ClientPackages.ARTEMIS + "api.core.SimpleString");
        return call(core, method, call(string, "toSimpleString", name));
    }
}
