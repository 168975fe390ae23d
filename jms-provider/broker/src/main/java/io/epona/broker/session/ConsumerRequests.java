package io.epona.broker.session;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.Selectors;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Terms;
import io.epona.broker.destination.Topic;
import io.epona.broker.past.HistoryReader;
import io.epona.broker.past.Latecomers;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.selector.Selector;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.transaction.Branches;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Beginning;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Opens and resumes consumers, and deletes durable subscriptions. Event loop only. */
public final class ConsumerRequests {
    private static final long MAX_DELIVERY_ID = Long.MAX_VALUE / 2;

    private final BrokerState state;
    private final Deliveries deliveries;
    private final Latecomers latecomers;
    private final Branches branches;
    private final Answers answers;
    private final VolatileSubscriptions volatileSubscriptions;

    /** @param pace the backpressure with which new non-durable subscriptions register */
    public ConsumerRequests(
            BrokerState state,
            Deliveries deliveries,
            Latecomers latecomers,
            Branches branches,
            Pace pace,
            Answers answers) {
        this.state = state;
        this.deliveries = deliveries;
        this.latecomers = latecomers;
        this.branches = branches;
        this.answers = answers;
        volatileSubscriptions = new VolatileSubscriptions(state.destinations(), deliveries, latecomers, pace);
    }

    /**
     * The kind of consumer. The subscription flags apply only to topics.
     *
     * @param from the start position if a subscription is created, see {@link Beginning#position}
     */
    public record Kind(boolean isTopic, boolean isDurable, boolean isShared, boolean isNoLocal, long from) {}

    /**
     * The options that affect dispatch to a consumer.
     *
     * @param priority consumers with a higher priority receive messages first
     * @param loads whether its deliveries are loaded into several sessions
     * @param saysWhenStarved whether the client reports when its application waits for more messages before settling
     */
    public record Manner(int priority, boolean loads, boolean saysWhenStarved) {}

    /**
     * A request to open a consumer.
     *
     * @param heldMore how many more unacknowledged deliveries the client lists in subsequent frames
     */
    public record OpenRequest(
            long request,
            int session,
            int consumer,
            Kind kind,
            Manner manner,
            boolean isResumed,
            long nextDeliveryId,
            long heldMore,
            String destination,
            String subscription,
            String selector) {}

    /**
     * Opens a consumer.
     *
     * @param held pairs of delivery id and message number that a resuming client claims
     */
    public void open(Connection connection, OpenRequest request, LongArrayList held) throws RefusedException {
        ClientSession session = connection.session(request.session());
        ClientConsumer known = connection.consumers().find(request.consumer());
        if (known != null && (!request.isResumed() || known.session() != session)) {
            throw new ViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "consumer number in use: consumer=" + request.consumer());
        }
        ClientConsumer consumer = known != null ? known : add(connection, session, request);
        long nextDeliveryId = Math.max(1, request.nextDeliveryId());
        if (nextDeliveryId > MAX_DELIVERY_ID) {
            throw new ViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "delivery id is out of range: consumer=" + request.consumer() + " nextDeliveryId="
                            + nextDeliveryId);
        }
        consumer.reopen(nextDeliveryId);
        consumer.setPriority(request.manner().priority());
        consumer.treatGroups(request.manner().loads(), request.manner().saysWhenStarved());
        // The reservation has ended if the broker abandoned the connection, or if it resumed too late after a restart.
        boolean hasHoldEnded = known == null
                && request.isResumed()
                && consumer.isSharing()
                && !consumer.queue().awaitedHolders().contains(connection.id());
        consumer.holding().begin(request.request(), nextDeliveryId, countHeld(request, held), hasHoldEnded);
        hold(connection, consumer, held);
    }

    private static long countHeld(OpenRequest request, LongArrayList held) {
        long count = held.size() / 2 + request.heldMore();
        if (count > Protocol.MAX_IN_FLIGHT) {
            throw new ViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "too many unacknowledged deliveries: consumer=" + request.consumer() + " count=" + count + " limit="
                            + Protocol.MAX_IN_FLIGHT);
        }
        return count;
    }

    /**
     * Processes a further frame of deliveries that a resuming client claims.
     *
     * @param held as in {@link #open}
     */
    public void holdMore(Connection connection, int number, LongArrayList held) {
        ClientConsumer consumer = connection.consumers().find(number);
        if (consumer == null) {
            // The open was rejected or the queue was deleted, and the client has been notified.
            return;
        } else if (consumer.generation() != connection.generation()
                || consumer.holding().left() == 0) {
            throw new ViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "consumer is not being opened: consumer=" + number);
        }
        hold(connection, consumer, held);
    }

    private void hold(Connection connection, ClientConsumer consumer, LongArrayList held) {
        ClientSession session = consumer.session();
        LongArrayList refused = new LongArrayList();
        for (int i = 0; i < held.size(); i += 2) {
            long number = held.getLong(i + 1);
            if (!consumer.holding().name(held.getLong(i), number)
                    && !branches.holds(session, consumer.queue(), number)) {
                refused.addLong(held.getLong(i));
            }
        }
        if (consumer.holding().left() == 0) {
            consumer.holding().end();
            answer(connection, consumer, refused);
        } else if (!refused.isEmpty()) {
            answers.frames().heldRefused(connection.peer(), consumer.number(), refused);
        }
    }

    /**
     * Delivery starts once the connection's attachment to the queue is durable, so that its messages are reserved for
     * it after a crash. For an empty queue the response itself need not wait.
     */
    private void answer(Connection connection, ClientConsumer consumer, LongArrayList refused) {
        int generation = consumer.generation();
        MessageQueue queue = consumer.queue();
        boolean isPlain = queue.fullName().subscription().isEmpty();
        if (isPlain && queue.messageCount() == 0 && consumer.session().isAnswered()) {
            tellOpened(connection.peer(), consumer, refused);
            answers.later(() -> {
                if (connection.generation() == generation) {
                    consumer.activate();
                }
            });
            return;
        }
        consumer.session().afterDurable(peer -> {
            // After a resume the client reopens the consumer.
            if (connection.generation() == generation) {
                tellOpened(peer, consumer, refused);
                consumer.activate();
            }
        });
    }

    private void tellOpened(Peer peer, ClientConsumer consumer, LongArrayList refused) {
        Holding holding = consumer.holding();
        answers.frames().consumerOpened(peer, holding.request(), consumer.number(), holding.hasEnded(), refused);
    }

    /**
     * Responds once the messages now available to a consumer have been delivered.
     *
     * @param endsCredit whether to revoke the consumer's remaining credit afterwards
     */
    public void look(Connection connection, long request, int number, boolean endsCredit) {
        ClientConsumer consumer = connection.consumers().find(number);
        int generation = connection.generation();
        Runnable answer = () -> {
            // After a resume the client resends the request.
            if (connection.generation() == generation) {
                answers.done(connection, request);
            }
        };
        if (consumer == null || consumer.isClosed()) {
            answer.run();
        } else if (consumer.isActive()) {
            look(consumer, endsCredit, answer);
        } else {
            // The consumer becomes active once everything appended so far is durable.
            answers.whenDurable(() -> look(consumer, endsCredit, answer));
        }
    }

    private void look(ClientConsumer consumer, boolean endsCredit, Runnable answer) {
        latecomers.whenFed(consumer.queue(), () -> consumer.look(endsCredit, answer));
    }

    private ClientConsumer add(Connection connection, ClientSession session, OpenRequest request)
            throws RefusedException {
        admitConsumer(connection, request.kind().isTopic(), request.selector());
        ClientConsumer.Source source = source(connection, request);
        QueueName name = source.queue().fullName();
        source.queue()
                .setExclusive(state.destinations()
                        .properties(name.destination(), name.isTopic())
                        .isExclusive());
        return connection.consumers().add(session, request.consumer(), source, request.isResumed());
    }

    /**
     * Charges a consumer to the heap budget before anything is allocated. A topic consumer may need its own
     * subscription.
     */
    private static void admitConsumer(Connection connection, boolean isOfTopic, String selector)
            throws RefusedException {
        if (connection.consumers().count() >= CoreSettings.MAX_PER_CONNECTION) {
            throw new ViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "too many consumers: limit=" + CoreSettings.MAX_PER_CONNECTION);
        }
        connection.admit(HeapSizes.CONSUMER + HeapSizes.ofSelector(selector) + (isOfTopic ? HeapSizes.DESTINATION : 0));
    }

    private Selector validate(Connection connection, OpenRequest request) throws RefusedException {
        Selector selector = Selectors.parse(request.selector());
        Kind kind = request.kind();
        state.destinations().temporaries().checkOwner(connection.sender(), request.destination(), !kind.isTopic());
        if (!request.destination().isEmpty()) {
            Scope scope = kind.isTopic() ? Scope.topic(request.destination()) : Scope.queue(request.destination());
            connection.permissions().require(Right.RECEIVE, scope);
        }
        return selector;
    }

    private ClientConsumer.Source source(Connection connection, OpenRequest request) throws RefusedException {
        Selector selector = answers.containment().get(connection, () -> validate(connection, request));
        Kind kind = request.kind();
        if (!kind.isTopic()) {
            requireNow(request);
            MessageQueue queue = state.destinations().queue(request.destination(), connection.permissions());
            return new ClientConsumer.Source(queue, null, deliveries.filter(selector));
        }
        if (kind.isDurable()) {
            return new ClientConsumer.Source(subscription(connection, request, selector), null, null);
        }
        Topic topic = topic(connection, request.destination());
        if (kind.isShared()) {
            SubscriptionKey key = new SubscriptionKey(connection.clientId(), request.subscription());
            return ClientConsumer.Source.of(volatileSubscriptions.share(key, topic, selector, kind.from()));
        }
        HistoryReader past = latecomers.find(topic, selector, kind.from());
        return ClientConsumer.Source.of(
                volatileSubscriptions.open(connection, topic, selector, kind.isNoLocal(), past));
    }

    /** A wildcard needs no permission to be created, but it is stored like a topic. */
    private Topic topic(Connection connection, String name) throws RefusedException {
        if (NamePattern.isPattern(name) && state.destinations().findTopic(name) == null) {
            connection.permissions().checkRoomFor(HeapSizes.ofDestination(name));
        }
        return state.destinations().topic(name, connection.permissions());
    }

    private static void requireNow(OpenRequest request) throws RefusedException {
        if (request.kind().from() != Beginning.NOW) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "queue consumers cannot have a start position: queue="
                            + request.destination() + " remedy=\"epona messages replay\"");
        }
    }

    private MessageQueue subscription(Connection connection, OpenRequest request, Selector selector)
            throws RefusedException {
        boolean isShared = request.kind().isShared();
        boolean isNoLocal = request.kind().isNoLocal() && !isShared;
        SubscriptionKey key = key(connection, request);
        DurableSubscription known = state.destinations().subscription(key);
        if (known == null && request.destination().isEmpty()) {
            throw new RefusedException(ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: " + key.describe());
        }
        if (known != null) {
            requireReceive(connection, known);
        }
        if (TemporaryDestinations.isTemporary(request.destination())) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a temporary topic has no durable subscriptions: topic=" + request.destination());
        }
        if (known != null && known.terms().isShared() != isShared) {
            throw new RefusedException(
                    ErrorCode.SUBSCRIPTION_MISMATCH,
                    "durable subscription exists with a different shared flag: " + key.describe() + " shared="
                            + known.terms().isShared());
        }
        boolean isSame = known != null
                && (request.destination().isEmpty()
                        || known.terms().isSame(request.destination(), request.selector(), isNoLocal));
        if (known != null && !(isShared && isSame)) {
            checkFree(connection, request, known);
        }
        if (isSame) {
            return known.queue();
        }
        connection
                .permissions()
                .checkRoomFor(HeapSizes.ofDestination(key.name()) + HeapSizes.ofSelector(request.selector()));
        Topic topic = topic(connection, request.destination());
        HistoryReader past = latecomers.find(topic, selector, request.kind().from());
        if (known != null) {
            delete(known);
        }
        return latecomers.create(key, new Terms(topic, selector, isShared, isNoLocal), past);
    }

    private static void checkFree(Connection connection, OpenRequest request, DurableSubscription known)
            throws RefusedException {
        // A resuming client also reopens closed consumers with unsettled messages, so it may briefly have two on one
        // subscription.
        boolean isOwn = request.isResumed() && connection.consumers().isConsuming(known.queue());
        if (!isOwn && known.queue().consumerCount() > 0) {
            throw new RefusedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has a consumer: " + known.key().describe());
        }
    }

    /** Deletes a durable subscription, shared or unshared. */
    public void unsubscribe(Connection connection, String name) throws RefusedException {
        SubscriptionKey key = new SubscriptionKey(connection.clientId(), name);
        DurableSubscription known = state.destinations().subscription(key);
        if (known == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: " + key.describe());
        }
        requireReceive(connection, known);
        delete(known);
    }

    /** Any user who may receive from the topic may use the subscription, whoever created it. */
    private static void requireReceive(Connection connection, DurableSubscription subscription)
            throws RefusedException {
        connection
                .permissions()
                .require(Right.RECEIVE, Scope.topic(subscription.terms().topic().name()));
    }

    /** An in-flight message could not be settled once its subscription is deleted. */
    private void delete(DurableSubscription subscription) throws RefusedException {
        if (!subscription.queue().isIdle()) {
            throw new RefusedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has a consumer or messages in flight: "
                            + subscription.key().describe());
        }
        deliveries.discard(subscription.queue());
        state.destinations().deleteSubscription(subscription);
    }

    /** Only a shared subscription may lack a client id. */
    private static SubscriptionKey key(Connection connection, OpenRequest request) throws RefusedException {
        if (connection.clientId().isEmpty() && !request.kind().isShared()) {
            throw new RefusedException(
                    ErrorCode.CLIENT_ID_REQUIRED,
                    "a durable subscription needs a client id, unless it is shared: subscription="
                            + request.subscription());
        }
        return new SubscriptionKey(connection.clientId(), request.subscription());
    }
}
