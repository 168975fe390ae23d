package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Serves the browsers of queues and durable subscriptions. Each request carries the cursor of the previous response, so
 * the broker keeps no state between requests. Requests are served one at a time, each in its own event loop task and
 * with a bounded number of messages.
 */
public final class QueueBrowseHandler {
    /** The maximum number of pending requests, across all clients. */
    private static final int PENDING_LIMIT = 10_000;

    private static final int RETRY_MS = 5;

    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final DeliveryScheduler deliveries;
    private final BrokerEventLoop loop;
    private final ResponseSender responses;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final QueueScanBudget budget = new QueueScanBudget();
    private boolean isScheduled;

    public QueueBrowseHandler(
            DestinationRegistry destinations,
            MessageNumberSequence numbers,
            DeliveryScheduler deliveries,
            BrokerEventLoop loop,
            ResponseSender responses) {
        this.destinations = destinations;
        this.numbers = numbers;
        this.deliveries = deliveries;
        this.loop = loop;
        this.responses = responses;
    }

    /** Queues a request, to be served once all messages now in the queue are durable. */
    public void browse(BrokerConnection connection, BrowseRequest request) throws RequestRejectedException {
        BrokerSession session = connection.session(request.session());
        MessageSelector selector = responses.failureGuard().get(connection, () -> validate(connection, request));
        MessageQueue queue = source(connection, request);
        if (pending.size() >= PENDING_LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many pending browse requests: limit=" + PENDING_LIMIT);
        }
        long last = request.lastMessage() == 0 ? numbers.last() : request.lastMessage();
        QueueIterator iterator = new QueueIterator(queue, last, request.priority(), request.afterMessage());
        int generation = connection.generation();
        session.afterDurable(socket -> enqueue(connection, generation, request, last, iterator, selector));
    }

    private void enqueue(
            BrokerConnection connection,
            int generation,
            BrowseRequest request,
            long last,
            QueueIterator iterator,
            MessageSelector selector) {
        Consumer<ClientSocket> respond = present -> responses.readOnly(
                connection, request.request(), () -> respond(connection, present, request, last, iterator, selector));
        pending.add(new Pending(connection, generation, request.session(), respond));
        schedule(0);
    }

    private MessageSelector validate(BrokerConnection connection, BrowseRequest request)
            throws RequestRejectedException {
        connection.authorizer().shards().checkJoined();
        MessageSelector selector = SelectorTextParser.parse(request.selector());
        if (request.subscription() == null) {
            destinations.temporaries().checkOwner(connection.sender(), request.queue(), true);
            connection.authorizer().require(Permission.BROWSE, PermissionScope.queue(request.queue()));
            connection.authorizer().shards().checkRead(request.queue(), true);
        }
        return selector;
    }

    /** Reading a subscription's messages takes the permission that all other reading from a topic does. */
    private MessageQueue source(BrokerConnection connection, BrowseRequest request) throws RequestRejectedException {
        ConnectionAuthorizer authorizer = connection.authorizer();
        if (request.subscription() == null) {
            authorizer.createIfHomeElsewhere(destinations, request.queue(), true);
        }
        return request.subscription() == null
                ? destinations.queue(request.queue(), authorizer)
                : authorizer
                        .requireSubscription(Permission.RECEIVE, destinations, request.subscription())
                        .queue();
    }

    private record Pending(BrokerConnection connection, int generation, int session, Consumer<ClientSocket> respond) {
        /** Returns false if the client's socket is not writable. */
        boolean tryRespond() {
            ClientSocket socket = connection.clientSocket();
            if (socket == null || connection.generation() != generation) {
                return true;
            }
            boolean isWritable = socket.isWritable(session);
            if (isWritable) {
                respond.accept(socket);
            }
            return isWritable;
        }
    }

    private void schedule(long delayMs) {
        if (!isScheduled && !pending.isEmpty()) {
            isScheduled = true;
            loop.schedule(delayMs, this::respondToNext);
        }
    }

    private void respondToNext() {
        isScheduled = false;
        for (int left = pending.size(); left > 0; left--) {
            Pending next = pending.remove();
            if (next.tryRespond()) {
                schedule(0);
                return;
            }
            pending.add(next);
        }
        schedule(RETRY_MS);
    }

    private void respond(
            BrokerConnection connection,
            ClientSocket socket,
            BrowseRequest request,
            long last,
            QueueIterator iterator,
            MessageSelector selector) {
        long bytes = 0;
        int count = 0;
        QueueEntryFilter filter = deliveries.filter(selector);
        budget.refill(1);
        while (count < request.messages() && bytes < Math.min(request.bytes(), MAX_BYTES) && iterator.next(budget)) {
            if (filter != null && !filter.mayMatch(iterator.chunk(), iterator.index(), budget)) {
                continue;
            }
            int length = iterator.chunk().length(iterator.index());
            if (length > connection.maxReceivableLength()) {
                continue;
            } else if (length > Protocol.LARGE_FRAME_LENGTH && !socket.admitsLarge(iterator.number(), length)) {
                iterator.stepBack();
                if (count == 0) {
                    int generation = connection.generation();
                    loop.schedule(RETRY_MS, () -> enqueue(connection, generation, request, last, iterator, selector));
                    return;
                }
                break;
            }
            budget.chargeMessage(length, filter == null ? 0 : filter.cost());
            QueuedMessageReader message = deliveries.readForBrowsing(iterator.chunk(), iterator.index(), selector);
            if (message != null) {
                if (!connection.supportsCompression()) {
                    message.decompress();
                }
                responses.frames().browsed(socket, request.request(), request.session(), iterator, message);
                count++;
                bytes += Math.max(length, message.length());
            }
        }
        boolean isConfined = request.subscription() == null
                && connection.authorizer().shards().isConfined(request.queue());
        responses.frames().browseResponse(socket, request.request(), request.session(), iterator, last, isConfined);
    }
}
