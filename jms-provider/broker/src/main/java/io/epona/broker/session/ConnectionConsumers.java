package io.epona.broker.session;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Returns;
import io.epona.broker.queue.MessageQueue;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Int2IntCounterMap;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collection;
import java.util.function.Predicate;

/** The consumers of one connection, by number. A closed consumer stays until its deliveries are settled. Event loop only. */
final class ConnectionConsumers {
    private final Service service;
    private final Connection connection;
    private final Population population;
    private final QueueAttachments attachments;
    private final Int2ObjectHashMap<ClientConsumer> consumers = new Int2ObjectHashMap<>();

    /** The number of open consumers of each durable queue. */
    private final Int2IntCounterMap consumersByQueue = new Int2IntCounterMap(0);

    ConnectionConsumers(Service service, Connection connection, Population population, QueueAttachments attachments) {
        this.service = service;
        this.connection = connection;
        this.population = population;
        this.attachments = attachments;
    }

    int count() {
        return consumers.size();
    }

    /** In no particular order. */
    Collection<ClientConsumer> all() {
        return consumers.values();
    }

    /** The consumer with this number, null if there is none. */
    ClientConsumer find(int number) {
        return consumers.get(number);
    }

    /** Whether it has an open consumer at a durable queue. */
    boolean isConsuming(MessageQueue queue) {
        return consumersByQueue.get(queue.number()) > 0;
    }

    /** Creates a consumer and, for a durable queue, journals that the connection may hold its messages. */
    ClientConsumer add(ClientSession session, int number, ClientConsumer.Source source, boolean isResumed) {
        ClientConsumer consumer = new ClientConsumer(session, connection, number, source, service);
        consumers.put(number, consumer);
        population.addConsumers(1);
        session.consumers().put(number, consumer);
        MessageQueue queue = source.queue();
        if (queue.isDurable()) {
            consumersByQueue.incrementAndGet(queue.number());
            attachments.attach(queue, isResumed);
        }
        return consumer;
    }

    /**
     * The consumer with this number, made if need be, for deliveries that another one of the connection has.
     *
     * @return null if there is no such session, as when it was closed meanwhile, or there are too many consumers
     */
    ClientConsumer findOrAddLoaded(int sessionNumber, int number, ClientConsumer source) {
        ClientSession session = connection.findSession(sessionNumber);
        ClientConsumer known = consumers.get(number);
        if (known != null && (!known.isLoaded() || known.session() != session || known.queue() != source.queue())) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "consumer number in use: consumer=" + number);
        } else if (session == null || known == null && consumers.size() >= CoreSettings.MAX_PER_CONNECTION) {
            return null;
        } else if (known != null) {
            return known;
        }
        ClientConsumer loaded = new ClientConsumer(session, connection, number, source);
        consumers.put(number, loaded);
        population.addConsumers(1);
        session.consumers().put(number, loaded);
        if (loaded.queue().isDurable()) {
            attachments.addHolder(loaded.queue());
        }
        return loaded;
    }

    void close(ClientConsumer consumer, long deliveredTo) {
        if (!consumer.isClosed()) {
            consumer.close(deliveredTo);
            if (consumer.queue().isDurable()) {
                consumersByQueue.decrementAndGet(consumer.queue().number());
            }
        }
        dropIfSpent(consumer);
        attachments.recordDetachments();
    }

    /**
     * Closes a consumer and returns the messages that it holds, since the client is gone or has not opened it again.
     *
     * @param reason why the messages come back. A client that ends in good order has said before which ones its
     *     application has seen
     */
    void closeAndRequeue(ClientConsumer consumer, Returns.Reason reason) {
        // A closed consumer holds only messages that the application has seen, unless they were loaded:
        // 1. The client asks to have messages loaded. 2. Its socket is lost before the answer comes. 3. It does not
        // know that their consumer exists, so it does not open that again, and has shown none of them.
        boolean isSeen = consumer.isClosed() && !consumer.isLoaded() && reason == Returns.Reason.UNSEEN;
        close(consumer, Long.MAX_VALUE);
        consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, isSeen ? Returns.Reason.DELIVERED : reason);
        dropIfSpent(consumer);
        attachments.recordDetachments();
    }

    /**
     * Closes all consumers of some queues, which are deleted or forbidden, and returns what they have in flight.
     *
     * @return whether the client believes one of them to be open
     */
    boolean dropAll(Predicate<MessageQueue> isMeant) {
        boolean wasOpen = false;
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            if (isMeant.test(consumer.queue())) {
                wasOpen |= !consumer.isClosed();
                close(consumer, Long.MAX_VALUE);
                consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, Returns.Reason.UNSEEN);
                dropIfSpent(consumer);
            }
        }
        attachments.recordDetachments();
        return wasOpen;
    }

    /**
     * Forgets a consumer that is closed and has settled everything. This may happen within a group of records, so the
     * journal hears of it later, by {@link QueueAttachments#recordDetachments}.
     */
    void dropIfSpent(ClientConsumer consumer) {
        if (consumer.isSpent()) {
            consumer.leave();
            consumer.session().consumers().remove(consumer.number());
            MessageQueue queue = consumer.queue();
            boolean wasThere = consumers.remove(consumer.number()) != null;
            population.addConsumers(wasThere ? -1 : 0);
            if (wasThere && queue.isDurable()) {
                attachments.removeHolder(queue);
            }
        }
    }

    /** Returns the messages of a queue that its consumers, which are closed, have yet to settle. */
    void putBackAllOf(MessageQueue queue) {
        for (ClientConsumer consumer : consumers.values()) {
            if (consumer.queue() == queue) {
                consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, Returns.Reason.UNSEEN);
            }
        }
    }

    /** The socket takes data again: consumers that could not be served line up at their queues. */
    void onWritable() {
        for (ClientConsumer consumer : consumers.values()) {
            consumer.lineUp();
        }
    }

    /** Closes the consumers that the client has not reopened on its new socket, and keeps the others attached. */
    void finishResume() {
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            if (consumer.generation() != connection.generation()) {
                closeAndRequeue(consumer, Returns.Reason.UNSEEN);
            } else {
                consumer.holding().onHeard();
                attachments.attachAfterResume(consumer.queue());
            }
        }
    }
}
