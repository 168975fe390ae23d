package io.epona.jms.link;

import io.epona.jms.receive.ClientConsumer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Maps the session, consumer and request numbers of incoming frames to their objects. Thread-safe. */
final class FrameRoutingTable {
    private final Map<Integer, ClientSession> sessions = new ConcurrentHashMap<>();
    private final PagedIdToObjectMap<ClientConsumer> consumers = new PagedIdToObjectMap<>();
    /** Session numbers by request number. */
    private final Map<Integer, Integer> requests = new ConcurrentHashMap<>();

    private final AtomicInteger lastSession = new AtomicInteger();
    private final AtomicInteger lastConsumer = new AtomicInteger();
    private final AtomicInteger lastRequest = new AtomicInteger();

    int nextSession() {
        return lastSession.incrementAndGet();
    }

    int nextConsumer() {
        return lastConsumer.incrementAndGet();
    }

    /** Returns the number of a new request. */
    int addRequest(int session) {
        int request = lastRequest.incrementAndGet();
        requests.put(request, session);
        return request;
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

    void remove(ClientConsumer consumer) {
        consumers.remove(consumer.number());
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
