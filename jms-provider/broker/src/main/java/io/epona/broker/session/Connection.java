package io.epona.broker.session;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Temporary;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.ConnectionId;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.users.Right;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Int2IntCounterMap;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A connection of a client, over all the sockets that carry it one after the other. Between two sockets it is detached,
 * and keeps its sessions, its consumers and the messages that these hold.
 */
public final class Connection {
    private static final long NOWHERE = -1;

    private final Service service;
    private final Population population;
    private final Permissions permissions;
    private final Sender sender;
    private final Int2ObjectHashMap<ClientSession> sessions = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<ClientConsumer> consumers = new Int2ObjectHashMap<>();
    /** How many open consumers it has at each durable queue. */
    private final Int2IntCounterMap consumersByQueue = new Int2IntCounterMap(0);

    /**
     * How many consumers it has there that may hold messages: open ones, and closed ones that have some left to settle.
     */
    private final Int2IntCounterMap holdersByQueue = new Int2IntCounterMap(0);

    /**
     * Queues of which the journal says that this connection may hold messages, and where it says so: after a crash the
     * broker keeps the messages of these queues for it.
     */
    private final Long2LongHashMap attachedQueues = new Long2LongHashMap(NOWHERE);

    /** Queues among these of which it holds nothing any more, until the journal hears of that. */
    private final List<MessageQueue> leftQueues = new ArrayList<>(1);

    private final Set<Temporary> temporaries = new LinkedHashSet<>();

    private final int number;
    private final long sinceMs;
    private int generation;
    private Peer peer;
    private Caller caller = Caller.NONE;
    /** Whether the broker has given the connection up without its client knowing. */
    private boolean isGivenUp;

    /** @param number higher than those of all connections before */
    Connection(Service service, Population population, int number, User user, ConnectionId id, String clientId) {
        this.service = service;
        this.number = number;
        this.sinceMs = service.branches().store().nowMs();
        this.population = population;
        this.permissions = new Permissions(service.access(), service.throttle().heap(), user, this::address);
        this.sender = new Sender(id, clientId);
    }

    Population population() {
        return population;
    }

    /** Rejects something that ends with this connection if it exceeds the heap budget and its reserve. */
    void admit(long bytes) throws RefusedException {
        population.admit(user(), peer(), bytes);
    }

    /** Null for none. */
    User user() {
        return permissions.user();
    }

    /** Empty for none. */
    String userName() {
        return user() == null ? "" : user().name();
    }

    /** Tells it from others in the order in which they were made. */
    int number() {
        return number;
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Where its client is, or was last. */
    String address() {
        return caller.address();
    }

    /** What its client calls it, for administrators. */
    String ownName() {
        return caller.name();
    }

    Collection<ClientSession> sessions() {
        return sessions.values();
    }

    int consumerCount() {
        return consumers.size();
    }

    /** In no particular order. */
    Collection<ClientConsumer> consumers() {
        return consumers.values();
    }

    /** What its client may do. */
    public Permissions permissions() {
        return permissions;
    }

    /**
     * Users or their rights have changed. Consumers that its client may not have any more are closed, and what they hold goes
     * back.
     *
     * @return why the client has to connect again; null if it need not
     */
    String onUsersChanged(Users users) {
        User former = permissions.user();
        User now = former == null ? null : users.user(former.name());
        if (former != null && now == null) {
            return "user is gone: user=" + former.name();
        }
        boolean mayStillSend = permissions.change(now);
        sessions.values().forEach(ClientSession::onRightsChanged);
        if (dropConsumers(queue -> !permissions.has(Right.RECEIVE, Permissions.scopeOf(queue)))) {
            return "consumers are not allowed any more: user=" + permissions.who();
        }
        if (!mayStillSend) {
            return "sends are not allowed any more: user=" + permissions.who();
        }
        return former == null || now.hasPasswordOf(former) ? null : "password was changed: user=" + now.name();
    }

    /** Who sends what comes by this connection. */
    Sender sender() {
        return sender;
    }

    ConnectionId id() {
        return sender.id();
    }

    /** The JMS client id, empty for none. */
    String clientId() {
        return sender.clientId();
    }

    /** For logs. */
    String name() {
        return sender.name();
    }

    /** The client's socket, null while detached. */
    public Peer peer() {
        return peer;
    }

    /** When its client's process last sent something, by {@link System#nanoTime}; 0 if the client is lost. */
    long lastReadNs() {
        return peer == null ? 0 : peer.lastReadNs();
    }

    /** How many sockets the client has had: sessions and consumers with a lower number it has yet to open again. */
    public int generation() {
        return generation;
    }

    void attach(Peer newPeer, String newName) {
        peer = newPeer;
        caller = Caller.of(newPeer, newName);
        generation++;
    }

    void detach() {
        peer = null;
    }

    /** Writes to the client's socket, if there is one. */
    public void tell(Consumer<Peer> words) {
        if (peer != null) {
            words.accept(peer);
        }
    }

    ClientSession session(int number) {
        ClientSession session = sessions.get(number);
        if (session == null) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "no such session: session=" + number);
        }
        return session;
    }

    /** @param patienceMs see {@link HeldWork#begin} */
    void openSession(long request, int number, long producerId, long patienceMs) throws RefusedException {
        ClientSession session = sessions.get(number);
        if (session == null) {
            if (sessions.size() >= CoreSettings.MAX_PER_CONNECTION) {
                throw new ViolationException(
                        ErrorCode.PROTOCOL_VIOLATION, "too many sessions: limit=" + CoreSettings.MAX_PER_CONNECTION);
            }
            admit(HeapSizes.SESSION);
            session = new ClientSession(service, this, number, producerId);
            sessions.put(number, session);
            population.addSessions(1);
        } else if (session.producerId() != producerId || session.generation() == generation) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "session number in use: session=" + number);
        }
        session.open(request, generation, patienceMs);
    }

    void closeSession(long request, int number) {
        ClientSession session = session(number);
        endSession(session, Returns.Reason.UNSEEN);
        session.forgetProducer();
        session.afterDurable(words -> service.frames().done(words, request));
    }

    private void endSession(ClientSession session, Returns.Reason reason) {
        for (ClientConsumer consumer : session.consumers().values().toArray(new ClientConsumer[0])) {
            giveUp(consumer, reason);
        }
        session.release();
        if (sessions.remove(session.number()) != null) {
            population.addSessions(-1);
        }
    }

    /**
     * Closes a consumer and returns the messages that it holds, since the client is gone or has not opened it again.
     *
     * @param reason why the messages come back. A client that ends in good order has said before which ones its
     *     application has seen
     */
    private void giveUp(ClientConsumer consumer, Returns.Reason reason) {
        // A closed consumer holds only messages that the application has seen, unless they were loaded:
        // 1. The client asks to have messages loaded. 2. Its socket is lost before the answer comes. 3. It does not
        // know that their consumer exists, so it does not open that again, and has shown none of them.
        boolean isSeen = consumer.isClosed() && !consumer.isLoaded() && reason == Returns.Reason.UNSEEN;
        closeConsumer(consumer, Long.MAX_VALUE);
        consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, isSeen ? Returns.Reason.DELIVERED : reason);
        dropIfSpent(consumer.session(), consumer);
        recordDetachments();
    }

    /** The consumer with this number, null if there is none. */
    ClientConsumer consumer(int number) {
        return consumers.get(number);
    }

    /** Whether it has an open consumer at a durable queue. */
    boolean isConsuming(MessageQueue queue) {
        return consumersByQueue.get(queue.number()) > 0;
    }

    /** Whether the journal says that it may hold messages of a queue. */
    boolean isAttached(MessageQueue queue) {
        return attachedQueues.containsKey(queue.number());
    }

    /**
     * Makes a consumer, and notes in the journal that this connection may hold messages of the queue from now on.
     *
     * <p>A client that comes back too late is noted only when it has finished its resume, and so has heard of that. If
     * it were noted here: 1. The broker crashes before the client hears. 2. After its restart it believes what the
     * client says that it holds, since the journal names the client. 3. The client commits messages that another one
     * has consumed.
     */
    ClientConsumer addConsumer(ClientSession session, int number, ClientConsumer.Source source, boolean isResumed) {
        ClientConsumer consumer = new ClientConsumer(session, this, number, source, service);
        consumers.put(number, consumer);
        population.addConsumers(1);
        session.consumers().put(number, consumer);
        MessageQueue queue = source.queue();
        if (queue.isDurable()) {
            consumersByQueue.incrementAndGet(queue.number());
            holdersByQueue.incrementAndGet(queue.number());
            boolean isAwaited = queue.awaitedHolders().contains(id());
            if (!attachedQueues.containsKey(queue.number()) && (isAwaited || !isResumed)) {
                recordAttachment(queue.number(), !isAwaited);
            }
        }
        return consumer;
    }

    /**
     * The consumer with this number, made if need be, for deliveries that another one of the connection has.
     *
     * @return null if there is no such session, as when it was closed meanwhile, or there are too many consumers
     */
    ClientConsumer loadedConsumer(int sessionNumber, int number, ClientConsumer source) {
        ClientSession session = sessions.get(sessionNumber);
        ClientConsumer known = consumers.get(number);
        if (known != null && (!known.isLoaded() || known.session() != session || known.queue() != source.queue())) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "consumer number in use: consumer=" + number);
        } else if (session == null || known == null && consumers.size() >= CoreSettings.MAX_PER_CONNECTION) {
            return null;
        } else if (known != null) {
            return known;
        }
        ClientConsumer loaded = new ClientConsumer(session, this, number, source);
        consumers.put(number, loaded);
        population.addConsumers(1);
        session.consumers().put(number, loaded);
        if (loaded.queue().isDurable()) {
            holdersByQueue.incrementAndGet(loaded.queue().number());
        }
        return loaded;
    }

    private void recordAttachment(long queue, boolean isNew) {
        if (isNew) {
            service.state().effects().consumersAttached(id(), (int) queue);
        }
        attachedQueues.put(queue, isNew ? service.state().effects().lastPosition() : 0);
    }

    /** Writes to a checkpoint of which queues it may hold messages. */
    void recordAttachments(EffectWriter checkpoint) {
        attachedQueues.forEachLong((queue, position) -> checkpoint.consumersAttached(id(), (int) queue));
    }

    /**
     * Writes again of which queues it may hold messages, where the log says that only before a position: this part is
     * dropped next.
     */
    void recordAttachmentsAgain(long position) {
        attachedQueues.replaceAll((queue, recordedAt) -> {
            if (recordedAt >= position) {
                return recordedAt;
            }
            service.state().effects().consumersAttached(id(), queue.intValue());
            return service.state().effects().lastPosition();
        });
    }

    void closeConsumer(ClientConsumer consumer, long deliveredTo) {
        if (!consumer.isClosed()) {
            consumer.close(deliveredTo);
            if (consumer.queue().isDurable()) {
                consumersByQueue.decrementAndGet(consumer.queue().number());
            }
        }
        dropIfSpent(consumer.session(), consumer);
        recordDetachments();
    }

    /**
     * Closes all consumers of some queues, which are deleted or forbidden, and returns what they have in flight.
     *
     * @return whether the client believes one of them to be open
     */
    boolean dropConsumers(Predicate<MessageQueue> isMeant) {
        boolean wasOpen = false;
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            if (isMeant.test(consumer.queue())) {
                wasOpen |= !consumer.isClosed();
                closeConsumer(consumer, Long.MAX_VALUE);
                consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, Returns.Reason.UNSEEN);
                dropIfSpent(consumer.session(), consumer);
            }
        }
        recordDetachments();
        return wasOpen;
    }

    /**
     * Forgets a consumer that is closed and has settled everything. This may happen within a group of records, so the
     * journal hears of it later, by {@link #recordDetachments}.
     */
    void dropIfSpent(ClientSession session, ClientConsumer consumer) {
        if (consumer.isSpent()) {
            consumer.leave();
            session.consumers().remove(consumer.number());
            MessageQueue queue = consumer.queue();
            boolean wasThere = consumers.remove(consumer.number()) != null;
            population.addConsumers(wasThere ? -1 : 0);
            if (wasThere && queue.isDurable() && holdersByQueue.decrementAndGet(queue.number()) == 0) {
                leftQueues.add(queue);
            }
        }
    }

    /**
     * Notes in the journal of which queues it holds no messages any more. Clients wait for these records only if this
     * connection was given up: they get what it held once it is durable that it was. Must not be called within a group
     * of records.
     */
    void recordDetachments() {
        assert !service.state().effects().isGroupOpen();
        if (leftQueues.isEmpty()) {
            return;
        }
        service.state().effects().patient(!isGivenUp).run(() -> leftQueues.forEach(this::recordDetachment));
        leftQueues.clear();
    }

    private void recordDetachment(MessageQueue queue) {
        if (holdersByQueue.get(queue.number()) > 0 || attachedQueues.remove(queue.number()) == NOWHERE) {
            return;
        }
        service.state().effects().consumersDetached(id(), queue.number());
        if (isGivenUp) {
            queue.withhold(0, service.state().effects().lastPosition());
        }
    }

    /**
     * The client has opened again all that it still has. The sessions and consumers that it left out are closed, and
     * queues keep nothing more for it that it held before a restart of the broker.
     */
    void finishResume() {
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            if (consumer.generation() != generation) {
                giveUp(consumer, Returns.Reason.UNSEEN);
            } else {
                consumer.holding().onHeard();
                int queue = consumer.queue().number();
                if (holdersByQueue.get(queue) > 0 && !attachedQueues.containsKey(queue)) {
                    recordAttachment(queue, true);
                }
            }
        }
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            if (session.generation() != generation) {
                endSession(session, Returns.Reason.UNSEEN);
            }
        }
        for (MessageQueue queue : service.state().destinations().durableQueues()) {
            if (queue.awaitedHolders().remove(id()) && !attachedQueues.containsKey(queue.number())) {
                service.state().effects().consumersDetached(id(), queue.number());
            }
        }
    }

    /**
     * Closes all sessions, which returns all messages that the connection holds.
     *
     * @param isOrderly whether the client has said goodbye. If not, it may still come back, so its producers stay known
     */
    void end(boolean isOrderly) {
        peer = null;
        isGivenUp = !isOrderly;
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            endSession(session, isOrderly ? Returns.Reason.UNSEEN : Returns.Reason.LOST);
            if (isOrderly) {
                session.forgetProducer();
            }
        }
    }

    /** The temporary destinations that it has made. */
    Set<Temporary> temporaries() {
        return temporaries;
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
}
