package io.epona.broker.session;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.delivery.MessageBrowser;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.message.queue.CandidateFetcher;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.Protocol;
import java.util.concurrent.TimeUnit;

/** The messages that answer one browse request. A long scan, or one that reads the disk, takes several steps. */
final class BrowsePage {
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /**
     * How long a scan goes on in further steps before it responds with a page that is not full. The client thus gets a
     * response in time even if nothing matches.
     */
    private static final long SCAN_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BrokerConnection connection;
    private final int generation;
    private final BrowseRequest request;
    private final MessageQueue queue;
    private final long last;
    private final QueueIterator iterator;
    private final MessageSelector selector;
    private final QueueEntryFilter filter;
    private final QueuedMessageReader reader;
    private final MessageBrowser browser;
    private final ResponseSender responses;
    private final CandidateFetcher candidates = new CandidateFetcher();

    /** Bounds how long the scan occupies the event loop at a time. */
    private final QueueScanBudget budget = new QueueScanBudget();

    private final long requestedNs;

    private long bytes;
    private int count;

    /** How a step has ended. */
    enum Progress {
        RESPONDED,
        /** The scan continues after the event loop's other work. */
        YIELDED,
        AWAITING_READ,
        /** The socket has no room for the first message, which is large. */
        AWAITING_SOCKET
    }

    /** @param last messages with higher numbers arrived after the browsing began */
    BrowsePage(
            BrokerConnection connection,
            BrowseRequest request,
            MessageQueue queue,
            long last,
            MessageSelector selector,
            QueuedMessageReader reader,
            SelectorFilterFactory filters,
            MessageBrowser browser,
            ResponseSender responses,
            long nowNs) {
        this.requestedNs = nowNs;
        this.connection = connection;
        this.generation = connection.generation();
        this.request = request;
        this.queue = queue;
        this.last = last;
        this.iterator = new QueueIterator(queue, last, request.priority(), request.afterMessage());
        this.selector = selector;
        this.filter = filters.create(selector);
        this.reader = reader;
        this.browser = browser;
        this.responses = responses;
        budget.refill(1);
    }

    BrokerConnection connection() {
        return connection;
    }

    BrowseRequest request() {
        return request;
    }

    /** The socket on which the request arrived; null if the client has lost it. */
    ClientSocket socket() {
        return connection.generation() == generation ? connection.clientSocket() : null;
    }

    /** Frees the selector's share of the heap budget. A new socket does that for all requests of the former one. */
    void release() {
        connection.releaseBrowse(MessageSelector.heapBytesOf(selector));
    }

    /** Whether the socket has room, and the queue holds no last values that are yet to be replaced. */
    boolean maySend(ClientSocket socket) {
        return socket.isWritable(request.session()) && !BacklogIndex.isReplacementOverdue(queue);
    }

    /** Sends further messages, and the response once the page is complete. */
    Progress send(ClientSocket socket, long nowNs) {
        while (hasRoom() && iterator.next(budget)) {
            int length = iterator.chunk().length(iterator.index());
            if (!browser.isBrowsable(iterator.chunk(), iterator.index()) || !fetch()) {
                continue;
            } else if (length > Protocol.LARGE_FRAME_LENGTH && !socket.admitsLarge(iterator.number(), length)) {
                iterator.stepBack();
                if (count == 0) {
                    budget.refill(1);
                    return Progress.AWAITING_SOCKET;
                }
                break;
            }
            sendIfMatching(socket, length);
        }
        if (budget.endScan()) {
            return Progress.AWAITING_READ;
        } else if (budget.isSpent() && hasRoom() && !iterator.isAtEnd() && nowNs - requestedNs < SCAN_NS) {
            iterator.pause();
            budget.refill(1);
            return Progress.YIELDED;
        }
        boolean isConfined = request.subscription() == null
                && connection.authorizer().shards().isConfined(request.queue());
        responses.frames().browseResponse(socket, request.request(), request.session(), iterator, last, isConfined);
        return Progress.RESPONDED;
    }

    private boolean hasRoom() {
        return count < request.messages() && bytes < Math.min(request.bytes(), MAX_BYTES);
    }

    /** Whether the current message may match, and is in memory. Steps back if it is being read. */
    private boolean fetch() {
        if (filter == null && !reader.fetch(iterator.chunk(), iterator.index(), aheadCount())) {
            budget.awaitRead();
        } else if (filter == null || candidates.fetch(filter, iterator.chunk(), iterator.index(), budget)) {
            return true;
        }
        if (budget.isAwaitingRead()) {
            iterator.stepBack();
        }
        return false;
    }

    /** How many messages would follow the current one in this page, if they were as long. */
    private int aheadCount() {
        long fitting = (request.bytes() - bytes) / iterator.chunk().length(iterator.index());
        return (int) Math.min(request.messages() - count - 1, fitting);
    }

    private void sendIfMatching(ClientSocket socket, int length) {
        budget.chargeMessage(length, filter == null ? 0 : filter.cost());
        QueuedMessageReader message = browser.read(iterator.chunk(), iterator.index(), selector);
        if (message != null) {
            responses.frames().browsed(socket, request.request(), request.session(), iterator, message);
            count++;
            bytes += Math.max(length, message.length());
        }
    }
}
