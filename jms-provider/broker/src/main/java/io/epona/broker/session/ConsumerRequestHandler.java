package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PendingGroupReleases;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.StartPosition;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.List;

/** Opens and resumes consumers, and deletes durable subscriptions. Event loop only. */
public final class ConsumerRequestHandler {
    static final long MAX_DELIVERY_ID = Long.MAX_VALUE / 2;

    private final ConnectionRegistry connections;
    private final DestinationRegistry destinations;
    private final ConsumerSources sources;
    private final BrokerConsumerFactory factory;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final XaBranchAssociations branches;
    private final ResponseSender responses;

    public ConsumerRequestHandler(
            ConnectionRegistry connections,
            DestinationRegistry destinations,
            ConsumerSources sources,
            BrokerConsumerFactory factory,
            SubscriptionCatchUpCoordinator catchUp,
            XaBranchAssociations branches,
            ResponseSender responses) {
        this.connections = connections;
        this.destinations = destinations;
        this.sources = sources;
        this.factory = factory;
        this.catchUp = catchUp;
        this.branches = branches;
        this.responses = responses;
    }

    /**
     * The kind of consumer. The subscription flags apply only to topics.
     *
     * @param mayReplace whether a durable subscription with another definition is replaced, or the request rejected
     * @param isAutoDelete whether a queue is to be deleted once it has neither consumers nor messages
     * @param from the start position if a subscription is created, see {@link StartPosition#position}
     */
    public record ConsumerKind(
            boolean isTopic,
            boolean isDurable,
            boolean isShared,
            boolean isNoLocal,
            boolean mayReplace,
            boolean isAutoDelete,
            long from) {}

    /**
     * A request to open a consumer.
     *
     * @param isInUse whether it is resumed, and the application had it before the reconnect
     * @param isClosed whether it is in use only because its deliveries are unsettled
     * @param heldMore how many more unacknowledged deliveries the client lists in subsequent frames
     * @param settledTo the highest of them for which it may have requested a rollback; negative if it does not say
     */
    public record OpenRequest(
            long request,
            int session,
            int consumer,
            ConsumerKind kind,
            DispatchOptions options,
            boolean isResumed,
            boolean isInUse,
            boolean isClosed,
            long nextDeliveryId,
            long heldMore,
            long settledTo,
            String destination,
            String subscription,
            String selector) {}

    /**
     * A delivery that a resuming client holds.
     *
     * @param isRolledBack whether the client will not consume it, and is about to repeat its rollback
     */
    public record Claim(long deliveryId, long messageNumber, boolean isRolledBack) {}

    /** Opens a consumer. */
    public void open(BrokerConnection connection, OpenRequest request, List<Claim> held)
            throws RequestRejectedException {
        BrokerSession session = connection.session(request.session());
        BrokerConsumer known = connection.consumers().find(request.consumer());
        if (known != null && (!request.isResumed() || known.session() != session)) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "consumer number in use: consumer=" + request.consumer());
        }
        BrokerConsumer consumer = known != null ? known : add(connection, session, request);
        consumer.predecessorWait().onOpened();
        long nextDeliveryId = Math.max(1, request.nextDeliveryId());
        if (nextDeliveryId > MAX_DELIVERY_ID) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "delivery id is out of range: consumer=" + request.consumer() + " nextDeliveryId="
                            + nextDeliveryId);
        }
        consumer.reopen(nextDeliveryId);
        consumer.configure(request.options());
        if (request.options().isShortLived() && consumer.queue().isDurable()) {
            connection.consumedQueues().expectNextConsumer(consumer.queue());
        }
        // The reservation has ended if the broker abandoned the connection, or if it resumed too late after a restart.
        boolean hasReservationEnded = known == null
                && request.isResumed()
                && consumer.isSharing()
                && !consumer.queue().awaitedHolders().contains(connection.id());
        if (known == null && request.isInUse()) {
            consumer.queue().suspects().counts().onLostClientResumed();
        }
        consumer.claims()
                .begin(
                        request.request(),
                        nextDeliveryId,
                        countHeld(request, held),
                        hasReservationEnded,
                        request.settledTo());
        claim(connection, consumer, held, request.isResumed() || connection.isResuming());
    }

    private static long countHeld(OpenRequest request, List<Claim> held) {
        long count = held.size() + request.heldMore();
        if (count > Protocol.MAX_IN_FLIGHT) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "too many unacknowledged deliveries: consumer=" + request.consumer() + " count=" + count + " limit="
                            + Protocol.MAX_IN_FLIGHT);
        }
        return count;
    }

    /** Processes a further frame of deliveries that a resuming client claims. */
    public void claimMore(BrokerConnection connection, int number, List<Claim> held) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer == null) {
            // The open was rejected or the queue was deleted, and the client has been notified.
            return;
        } else if (consumer.generation() != connection.generation()
                || consumer.claims().remaining() == 0) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "consumer is not being opened: consumer=" + number);
        }
        claim(connection, consumer, held, true);
    }

    private void claim(BrokerConnection connection, BrokerConsumer consumer, List<Claim> held, boolean isInResume) {
        BrokerSession session = consumer.session();
        LongArrayList rejected = new LongArrayList();
        for (Claim claim : held) {
            long number = claim.messageNumber();
            if (!consumer.claims().claim(claim.deliveryId(), number, claim.isRolledBack())
                    && !branches.holds(session, consumer.queue(), number)) {
                rejected.addLong(claim.deliveryId());
                // The application may have seen it, and its present holder may return it as unseen.
                if (ReclaimedMessageLocks.isUnflagged(consumer.queue(), number)) {
                    connection.consumedQueues().flagIfReserved(consumer.queue());
                }
            }
        }
        if (consumer.claims().remaining() == 0) {
            consumer.claims().end();
            // After a restart the client claims no deliveries of a non-durable subscription, but it keeps them.
            if (consumer.claims().isLateAndEmpty()
                    && !consumer.queue().isDurable()
                    && connection.hasLostSharedDeliveries()) {
                rejected.addLong(Protocol.ALL_DELIVERIES);
            }
            if (consumer.predecessorWait().isWaiting()) {
                respondToWaiting(connection, consumer, rejected, isInResume);
            } else {
                respond(connection, consumer, rejected);
            }
        } else if (!rejected.isEmpty()) {
            responses.frames().heldRefused(connection.clientSocket(), consumer.number(), rejected);
        }
    }

    /**
     * Delivery starts once the connection's attachment to the queue is durable, so that its messages are reserved for
     * it after a crash. For an empty queue the response itself need not wait, and nothing does for a new consumer if
     * the connection was attached before.
     */
    private void respond(BrokerConnection connection, BrokerConsumer consumer, LongArrayList rejected) {
        int generation = consumer.generation();
        MessageQueue queue = consumer.queue();
        boolean isPlain = queue.fullName().subscription().isEmpty();
        boolean isSafe = !connection.isResuming()
                && !queue.fullName().isTopic()
                && connection.consumedQueues().isSafeToDeliver(queue);
        if (isSafe && consumer.session().isOpenConfirmed()) {
            sendOpened(connection, consumer, rejected);
            consumer.activate();
            return;
        } else if (isPlain && queue.messageCount() == 0 && consumer.session().isOpenConfirmed()) {
            sendOpened(connection, consumer, rejected);
            responses.afterResponseWhenDurable(() -> {
                if (connection.generation() == generation) {
                    consumer.activate();
                }
            });
            return;
        }
        consumer.session().afterDurable(_ -> {
            // After a resume the client reopens the consumer.
            if (connection.generation() == generation) {
                sendOpened(connection, consumer, rejected);
                consumer.activate();
            }
        });
    }

    /**
     * The opening returns when the wait is over. In a resume only the deliveries and polls wait, since the client needs
     * the response to go on, and other consumers may be waiting for that client.
     */
    private void respondToWaiting(
            BrokerConnection connection, BrokerConsumer consumer, LongArrayList rejected, boolean isInResume) {
        int generation = consumer.generation();
        if (isInResume) {
            consumer.session().afterDurable(_ -> sendOpened(connection, consumer, rejected));
        }
        consumer.predecessorWait()
                .then(() -> consumer.session().afterDurable(_ -> {
                    if (connection.generation() == generation) {
                        if (!isInResume) {
                            sendOpened(connection, consumer, rejected);
                        }
                        consumer.activate();
                    }
                }));
    }

    private void sendOpened(BrokerConnection connection, BrokerConsumer consumer, LongArrayList rejected) {
        ClientSocket socket = connection.clientSocket();

        // The client grants its first credit when it reads the response.
        consumer.updatePrefetchLimit(socket);
        ResumedDeliveryClaims holding = consumer.claims();
        responses
                .frames()
                .consumerOpened(
                        socket,
                        holding.request(),
                        consumer.number(),
                        holding.hasReservationEnded(),
                        mayCloseEarly(connection, consumer.queue()),
                        rejected);
    }

    /**
     * The consumer of a subscription or an exclusive queue, or one under a quota, keeps others out merely by being
     * open. In a queue with a limit, its message takes up room until the acknowledgement arrives.
     */
    private boolean mayCloseEarly(BrokerConnection connection, MessageQueue queue) {
        return !queue.fullName().isTopic()
                && !destinations.properties(queue.name(), false).isExclusive()
                && !destinations.policies().limits(queue.name(), false).isAny()
                && !connection.quotas().isLimited(Quota.CONSUMERS);
    }

    /**
     * Responds once the messages now available to a consumer have been delivered.
     *
     * @param endsCredit whether to revoke the consumer's remaining credit afterwards
     */
    public void poll(BrokerConnection connection, long request, int number, boolean endsCredit) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer == null || consumer.isClosed()) {
            responses.done(connection, request);
            return;
        }
        int generation = connection.generation();
        Runnable respond = () -> {
            // A resume voids the request: the credit is then that of the new socket, and the client would not learn of
            // its loss.
            if (connection.generation() == generation) {
                if (endsCredit) {
                    consumer.revokeCredit();
                }
                responses.done(connection, request);
            }
        };
        if (consumer.predecessorWait().isWaiting()) {
            consumer.predecessorWait().then(() -> responses.whenDurable(() -> poll(consumer, respond)));
        } else if (consumer.isActive() && !PendingGroupReleases.hasAny(consumer.queue())) {
            poll(consumer, respond);
        } else {
            // The consumer becomes active, and those groups are released, once everything appended so far is durable.
            responses.whenDurable(() -> poll(consumer, respond));
        }
    }

    private void poll(BrokerConsumer consumer, Runnable respond) {
        catchUp.afterProgress(consumer.queue(), () -> consumer.poll(respond));
    }

    private BrokerConsumer add(BrokerConnection connection, BrokerSession session, OpenRequest request)
            throws RequestRejectedException {
        boolean isClaimOnly = request.isClosed() && connection.isResuming();
        connection.quotas().check(Quota.CONSUMERS, isClaimOnly ? 0 : 1, request.isInUse());
        // A resume also reopens the closed consumers that hold messages. The heap budget bounds it.
        if (!(request.isInUse() && connection.isResuming())) {
            connection.consumers().checkCount(session);
        }
        ConsumerSource source = sources.open(connection, request);
        destinations.configureDispatch(source.queue());
        BrokerConsumer consumer =
                factory.create(connection, session, request.consumer(), source, connections.predecessors());
        consumer.setClaimOnly(isClaimOnly);
        connection.consumers().add(consumer, request.isResumed());
        return consumer;
    }

    /** Deletes a durable subscription, shared or unshared. */
    public void unsubscribe(BrokerConnection connection, String name) throws RequestRejectedException {
        sources.unsubscribe(connection, name);
    }
}
