package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.delivery.MessageBrowser;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;

/**
 * Serves the browsers of queues and durable subscriptions. Each request carries the cursor of the previous response, so
 * the broker keeps no state between requests. Requests are served one at a time, each in its own event loop task and
 * with a bounded number of messages.
 */
public final class QueueBrowseHandler {
    /** The maximum number of pending requests, across all clients. */
    private static final int PENDING_LIMIT = 10_000;

    private static final int RETRY_MS = 5;

    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final QueuedMessageReader reader;
    private final SelectorFilterFactory filters;
    private final MessageBrowser browser;
    private final BrokerEventLoop loop;
    private final ResponseSender responses;
    private final ArrayDeque<BrowsePage> pending = new ArrayDeque<>();

    /** How many requests wait for a read. */
    private int parkedCount;

    private boolean isScheduled;

    public QueueBrowseHandler(
            DestinationRegistry destinations,
            MessageNumberSequence numbers,
            QueuedMessageReader reader,
            SelectorFilterFactory filters,
            MessageBrowser browser,
            BrokerEventLoop loop,
            ResponseSender responses) {
        this.destinations = destinations;
        this.numbers = numbers;
        this.reader = reader;
        this.filters = filters;
        this.browser = browser;
        this.loop = loop;
        this.responses = responses;
    }

    /** Queues a request, to be served once all messages now in the queue are durable. */
    public void browse(BrokerConnection connection, BrowseRequest request) throws RequestRejectedException {
        BrokerSession session = connection.session(request.session());
        MessageSelector selector = responses.failureGuard().get(connection, () -> validate(connection, request));
        MessageQueue queue = source(connection, request);
        if (pending.size() + parkedCount >= PENDING_LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many pending browse requests: limit=" + PENDING_LIMIT);
        }
        connection.admitBrowse(MessageSelector.heapBytesOf(selector));
        long last = request.lastMessage() == 0 ? numbers.last() : request.lastMessage();
        BrowsePage page = new BrowsePage(
                connection, request, queue, last, selector, reader, filters, browser, responses, loop.nanoTime());
        session.afterDurable(_ -> enqueue(page));
    }

    private void enqueue(BrowsePage page) {
        pending.add(page);
        schedule(0);
    }

    private MessageSelector validate(BrokerConnection connection, BrowseRequest request)
            throws RequestRejectedException {
        connection.authorizer().shards().checkJoined();
        MessageSelector selector = SelectorTextParser.parseNew(request.selector());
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

    private void schedule(long delayMs) {
        if (!isScheduled && !pending.isEmpty()) {
            isScheduled = true;
            loop.schedule(delayMs, this::respondToNext);
        }
    }

    private void respondToNext() {
        isScheduled = false;
        for (int left = pending.size(); left > 0; left--) {
            BrowsePage next = pending.remove();
            if (tryRespond(next)) {
                schedule(0);
                return;
            }
            pending.add(next);
        }
        schedule(RETRY_MS);
    }

    /** Returns false if the page cannot be sent yet. */
    private boolean tryRespond(BrowsePage page) {
        ClientSocket socket = page.socket();
        if (socket == null) {
            return true;
        }
        boolean maySend = page.maySend(socket);
        if (maySend) {
            responses.readOnly(page.connection(), page.request().request(), () -> respond(page, socket));
        }
        return maySend;
    }

    private void respond(BrowsePage page, ClientSocket socket) {
        BrowsePage.Progress progress = BrowsePage.Progress.RESPONDED;
        try {
            progress = page.send(socket, loop.nanoTime());
        } finally {
            // A failure ends the request too.
            if (progress == BrowsePage.Progress.RESPONDED) {
                page.release();
            }
        }
        if (progress == BrowsePage.Progress.YIELDED) {
            enqueue(page);
        } else if (progress == BrowsePage.Progress.AWAITING_SOCKET) {
            loop.schedule(RETRY_MS, () -> enqueue(page));
        } else if (progress == BrowsePage.Progress.AWAITING_READ) {
            parkedCount++;
            reader.park(() -> {
                parkedCount--;
                // Behind all other requests, the page could find its message evicted again.
                if (!tryRespond(page)) {
                    enqueue(page);
                }
            });
        }
    }
}
