package io.epona.jms.link;

import io.epona.jms.receive.ClientConsumer;
import io.epona.protocol.WrappingCounter;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Maps the session, consumer and request numbers of incoming frames to their objects. Thread-safe. */
final class FrameRoutingTable {
    private final Map<Integer, ClientSession> sessions = new ConcurrentHashMap<>();
    private final PagedIdToObjectMap<ClientConsumer> consumers = new PagedIdToObjectMap<>();
    /**
     * Session numbers by request number. The request that opens a session stays here as long as the session, since each
     * resume repeats it with the same number.
     */
    private final Map<Integer, Integer> requests = new ConcurrentHashMap<>();

    private final WrappingCounter sessionNumbers = new WrappingCounter();
    private final WrappingCounter consumerNumbers = new WrappingCounter();
    private final WrappingCounter requestNumbers = new WrappingCounter();

    int nextSession() {
        return sessionNumbers.next(sessions::containsKey);
    }

    int nextConsumer() {
        return consumerNumbers.next(number -> consumers.get(number) != null);
    }

    /** Returns the number of a new request. */
    int addRequest(int session) {
        return requestNumbers.next(request -> requests.putIfAbsent(request, session) != null);
    }

    void add(int number, ClientSession session) {
        sessions.put(number, session);
    }

    void removeSession(int number) {
        sessions.remove(number);
        requests.values().removeIf(session -> session == number);
        consumers.removeIf(consumer -> consumer.handler().session() == number);
    }

    void add(ClientConsumer consumer) {
        consumers.add(consumer.number(), consumer);
    }

    /** Does nothing if the consumer was removed before, even if another one has its number by now. */
    void remove(ClientConsumer consumer) {
        if (consumers.get(consumer.number()) == consumer) {
            consumers.remove(consumer.number());
        }
    }

    Collection<ClientSession> sessions() {
        return sessions.values();
    }

    /** Null if the session is closed. */
    ClientSession session(long number) {
        return sessions.get((int) number);
    }

    /** Null if the consumer is closed. */
    ClientConsumer consumer(long number) {
        return consumers.get((int) number);
    }

    /** Returns the number of a consumer's session, or 0 if the consumer is closed. */
    int sessionOf(int consumerNumber) {
        ClientConsumer consumer = consumers.get(consumerNumber);
        return consumer == null ? 0 : consumer.handler().session();
    }

    /** Removes a request that has its response, and returns its session; null if the session is closed. */
    ClientSession takeRequest(long request) {
        Integer session = requests.remove((int) request);
        return session == null ? null : sessions.get(session);
    }
}
