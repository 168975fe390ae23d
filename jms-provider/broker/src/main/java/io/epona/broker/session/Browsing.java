package io.epona.broker.session;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.MessageReader;
import io.epona.broker.destination.Selectors;
import io.epona.broker.queue.EntryFilter;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueWalk;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.selector.Selector;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Serves queue browsers. Each request carries the cursor of the previous response, so the broker keeps no state between
 * requests. Requests are served one at a time, each in its own event loop task and with a bounded number of messages.
 */
public final class Browsing {
    /** The maximum number of pending requests, across all clients. */
    private static final int PENDING_LIMIT = 10_000;

    private static final int RETRY_MS = 5;

    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private final BrokerState state;
    private final Deliveries deliveries;
    private final BrokerLoop loop;
    private final Answers answers;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final ScanBudget budget = new ScanBudget();
    private boolean isScheduled;

    public Browsing(BrokerState state, Deliveries deliveries, BrokerLoop loop, Answers answers) {
        this.state = state;
        this.deliveries = deliveries;
        this.loop = loop;
        this.answers = answers;
    }

    /** Queues a request, to be served once all messages now in the queue are durable. */
    public void browse(Connection connection, BrowseRequest request) throws RefusedException {
        ClientSession session = connection.session(request.session());
        Selector selector = answers.containment().get(connection, () -> validate(connection, request));
        MessageQueue queue = state.destinations().queue(request.queue(), connection.permissions());
        if (pending.size() >= PENDING_LIMIT) {
            throw new RefusedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many pending browse requests: limit=" + PENDING_LIMIT);
        }
        long last = request.lastMessage() == 0 ? state.publisher().lastNumber() : request.lastMessage();
        QueueWalk walk = new QueueWalk(queue, last, request.priority(), request.afterMessage());
        int generation = connection.generation();
        session.afterDurable(peer -> {
            Consumer<Peer> answer = present -> answers.readOnly(
                    connection, request.request(), () -> answer(present, request, last, walk, selector));
            pending.add(new Pending(connection, generation, answer));
            schedule(0);
        });
    }

    private Selector validate(Connection connection, BrowseRequest request) throws RefusedException {
        Selector selector = Selectors.parse(request.selector());
        state.destinations().temporaries().checkOwner(connection.sender(), request.queue(), true);
        connection.permissions().require(Right.BROWSE, Scope.queue(request.queue()));
        return selector;
    }

    private record Pending(Connection connection, int generation, Consumer<Peer> answer) {
        /** Returns false if the client's socket is not writable. */
        boolean tryAnswer() {
            Peer peer = connection.peer();
            if (peer == null || connection.generation() != generation) {
                return true;
            }
            boolean isWritable = peer.isWritable();
            if (isWritable) {
                answer.accept(peer);
            }
            return isWritable;
        }
    }

    private void schedule(long delayMs) {
        if (!isScheduled && !pending.isEmpty()) {
            isScheduled = true;
            loop.schedule(delayMs, this::answerNext);
        }
    }

    private void answerNext() {
        isScheduled = false;
        for (int left = pending.size(); left > 0; left--) {
            Pending next = pending.remove();
            if (next.tryAnswer()) {
                schedule(0);
                return;
            }
            pending.add(next);
        }
        schedule(RETRY_MS);
    }

    private void answer(Peer peer, BrowseRequest request, long last, QueueWalk walk, Selector selector) {
        long bytes = 0;
        int count = 0;
        EntryFilter filter = deliveries.filter(selector);
        budget.refill(1);
        while (count < request.messages() && bytes < Math.min(request.bytes(), MAX_BYTES) && walk.next(budget)) {
            if (filter != null && !filter.mayMatch(walk.chunk(), walk.index(), budget)) {
                continue;
            }
            budget.chargeMessage(walk.chunk().length(walk.index()), filter == null ? 0 : filter.cost());
            MessageReader message = deliveries.show(walk.chunk(), walk.index(), selector);
            if (message != null) {
                answers.frames().browsed(peer, request, walk, message);
                count++;
                bytes += walk.chunk().length(walk.index());
            }
        }
        answers.frames().browseAnswered(peer, request, walk, last);
    }
}
