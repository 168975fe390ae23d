package io.epona.jms.link;

import io.epona.jms.receive.ClientConsumer;
import io.epona.protocol.WrappingCounter;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Maps the session, consumer and request numbers of incoming frames to their objects. Thread-safe. */
final class FrameRoutingTable {
    private final Map<Integer, ClientSession> sessions = new ConcurrentHashMap<>();
    private final PagedIdToObjectMap<ClientConsumer> consumers = new PagedIdToObjectMap<>();
    /**
     * Session numbers by request number. The request that opens a session stays here as long as the session, since each
     * resume repeats it with the same number.
     */
    private final Map<Integer, Integer> requests = new ConcurrentHashMap<>();

    /** By session number, so that a close need not search the entries of all other sessions. */
    private final Map<Integer, SessionEntries> entries = new ConcurrentHashMap<>();

    private final WrappingCounter sessionNumbers = new WrappingCounter();
    private final WrappingCounter consumerNumbers = new WrappingCounter();
    private final WrappingCounter requestNumbers = new WrappingCounter();

    private record SessionEntries(Set<Integer> requests, Set<ClientConsumer> consumers) {}

    int nextSession() {
        SessionEntries added = new SessionEntries(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        return sessionNumbers.next(number -> entries.putIfAbsent(number, added) != null);
    }

    private void change(int session, Consumer<SessionEntries> change) {
        SessionEntries own = entries.get(session);
        if (own != null) {
            change.accept(own);
        }
    }

    int nextConsumer() {
        return consumerNumbers.next(number -> consumers.get(number) != null);
    }

    /** Returns the number of a new request. */
    int addRequest(int session) {
        int number = requestNumbers.next(request -> requests.putIfAbsent(request, session) != null);
        change(session, own -> own.requests().add(number));
        return number;
    }

    void add(int number, ClientSession session) {
        sessions.put(number, session);
    }

    void removeSession(int number) {
        sessions.remove(number);
        SessionEntries own = entries.remove(number);
        if (own != null) {
            own.requests().forEach(request -> requests.remove(request, number));
            own.consumers().forEach(this::remove);
        }
    }

    void add(ClientConsumer consumer) {
        consumers.add(consumer.number(), consumer);
        change(consumer.handler().session(), own -> own.consumers().add(consumer));
    }

    /** Does nothing if the consumer was removed before, even if another one has its number by now. */
    void remove(ClientConsumer consumer) {
        if (consumers.get(consumer.number()) == consumer) {
            consumers.remove(consumer.number());
            change(consumer.handler().session(), own -> own.consumers().remove(consumer));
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
        if (session == null) {
            return null;
        }
        change(session, own -> own.requests().remove((int) request));
        return sessions.get(session);
    }
}
