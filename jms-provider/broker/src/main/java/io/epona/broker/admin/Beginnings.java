package io.epona.broker.admin;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.KnownValue;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.index.Sought;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.past.Latecomers;
import io.epona.broker.past.PastMessages;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.Beginning;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.LocateMessageDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SeekSubscriptionDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Locates messages that serve as start positions, and seeks durable subscriptions to a new position. Event loop only.
 */
public final class Beginnings implements RequestHandler {
    /** The bytes of log that one task reads. */
    private static final int TASK_LENGTH = 512 * 1024;
    /** The maximum number of tasks per request. The next request may have to reread a segment to find its position. */
    private static final int TASKS = 512;

    private final BrokerState state;
    private final Latecomers latecomers;
    private final IndexedLog log;
    private final boolean isDurable;
    private final BrokerLoop loop;
    private final Answers answers;
    private final AdministrationFrames frames = new AdministrationFrames();

    /** @param isDurable whether there is a log on disk */
    public Beginnings(
            BrokerState state,
            Latecomers latecomers,
            IndexedLog log,
            boolean isDurable,
            BrokerLoop loop,
            Answers answers) {
        this.state = state;
        this.latecomers = latecomers;
        this.log = log;
        this.isDurable = isDurable;
        this.loop = loop;
        this.answers = answers;
    }

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case LocateMessageDecoder.TEMPLATE_ID ->
                locate(connection, new LocateMessageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SeekSubscriptionDecoder.TEMPLATE_ID ->
                seek(connection, new SeekSubscriptionDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void locate(Connection connection, LocateMessageDecoder frame) {
        long request = frame.request();
        DestinationKind kind = KnownValue.of(frame::kind, DestinationKind.NULL_VAL);
        long after = frame.afterMessage();
        String destination = frame.destination();
        String id = frame.messageId();
        answers.readOnly(connection, request, () -> {
            requireRight(connection, kind, destination);
            if (!isDurable) {
                throw new RefusedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
            }
            byte[] name = destination.getBytes(StandardCharsets.UTF_8);
            // The search includes everything sent before the request.
            answers.whenDurable(new Search(connection, request, kind, name, id, Math.max(1, after))::run);
        });
    }

    /**
     * A search without a destination kind needs no permission: a client that knows the message id has sent or received
     * the message, and learns nothing more.
     */
    private static void requireRight(Connection connection, DestinationKind kind, String destination)
            throws RefusedException {
        if (kind != DestinationKind.NONE && destination.isEmpty()) {
            connection.permissions().require(Right.ADMINISTER, Scope.BROKER);
        } else if (kind != DestinationKind.NONE) {
            boolean isTopic = kind == DestinationKind.TOPIC;
            connection
                    .permissions()
                    .require(Right.RECEIVE, isTopic ? Scope.topic(destination) : Scope.queue(destination));
        }
    }

    private void refuseUnreadable(Connection connection, long request, JournalFailedException e) {
        answers.refuse(connection, request, ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
    }

    /** Searches for one message in a series of event loop tasks. */
    private final class Search {
        private final Connection connection;
        private final int generation;
        private final long request;
        private final DestinationKind kind;
        private final byte[] destination;
        private final String messageId;
        private final byte[] id;
        private final long after;
        private final EncodedMessage encoded = new EncodedMessage();
        private PastMessages past;
        private int taskCount;

        Search(Connection connection, long request, DestinationKind kind, byte[] destination, String id, long after) {
            this.connection = connection;
            this.generation = connection.generation();
            this.request = request;
            this.kind = kind;
            this.destination = destination;
            this.messageId = id;
            this.id = id.getBytes(StandardCharsets.UTF_8);
            this.after = after;
        }

        void run() {
            if (connection.generation() != generation || connection.peer() == null) {
                // After a resume the client resends the request.
                return;
            }
            answers.readOnly(connection, request, this::step);
        }

        private void step() {
            try {
                past = past == null
                        ? new PastMessages(log, state.history(), after, Sought.messageId(messageId)).includeCopies(0)
                        : past;
                boolean isFound = !past.isLost() && find();
                taskCount++;
                if (isFound || past.isLost() || past.isAtEnd() || taskCount == TASKS) {
                    past.close();
                    MessageSweeps.Outcome outcome = new MessageSweeps.Outcome(isFound ? 1 : 0, 0);
                    long number = isFound ? past.found() : past.number();
                    MessageSweeps.Place place = new MessageSweeps.Place(number, 0, number);
                    boolean isComplete = isFound || taskCount < TASKS;
                    frames.handled(connection.peer(), request, outcome, place, isComplete);
                } else {
                    loop.schedule(0, this::run);
                }
            } catch (JournalFailedException e) {
                refuseUnreadable(connection, request, e);
            }
        }

        private boolean find() {
            past.refill(TASK_LENGTH);
            while (past.next(Long.MAX_VALUE)) {
                MessageRecord message = past.message();
                if (encoded.wrap(message.buffer(), message.offset(), message.length())
                        && (kind == DestinationKind.NONE || encoded.isForQueue() == (kind == DestinationKind.QUEUE))
                        && encoded.has(Part.MESSAGE_ID, id)
                        && (destination.length == 0 || encoded.has(Part.DESTINATION, destination))) {
                    return true;
                }
            }
            return false;
        }
    }

    private void seek(Connection connection, SeekSubscriptionDecoder frame) {
        long request = frame.request();
        long from = frame.from();
        String clientId = frame.clientId();
        String name = frame.subscription();
        try {
            DurableSubscription subscription = require(clientId, name);
            Scope topic = Scope.topic(subscription.topic().name());
            connection.permissions().require(Right.ADMINISTER, topic);
            if (!subscription.queue().isIdle()
                    || !subscription.queue().awaitedHolders().all().isEmpty()) {
                throw new RefusedException(
                        ErrorCode.SUBSCRIPTION_IN_USE,
                        "subscription is in use, close its consumers first: " + subscription.key().describe() + " consumers="
                                + subscription.queue().consumerCount() + " inFlight="
                                + subscription.queue().lockedCount());
            }
            long after = answers.containment().get(connection, () -> latecomers.locate(subscription.topic(), from));
            if (from == Beginning.NOW) {
                latecomers.seekToEnd(subscription);
                answers.doneWhenDurable(connection, request);
            } else {
                int generation = connection.generation();
                latecomers.seek(subscription, after, from != Beginning.OLDEST, gap -> {
                    // After a resume the client resends the request.
                    if (connection.generation() == generation) {
                        answerSeek(connection, request, gap);
                    }
                });
            }
            connection
                    .permissions()
                    .note("sought", "destination", topic, "clientId", clientId, "subscription", name, "from", from);
        } catch (RefusedException e) {
            answers.refuse(connection, request, e);
        }
    }

    /** @param gap why history is missing, null if none is */
    private void answerSeek(Connection connection, long request, String gap) {
        if (gap == null) {
            answers.doneWhenDurable(connection, request);
        } else {
            answers.refuse(connection, request, ErrorCode.ILLEGAL_STATE, "seek is incomplete: cause=" + gap);
        }
    }

    /**
     * Returns the given client's subscription. Without a client id, returns the subscription that has none, or else the
     * only one of that name.
     */
    private DurableSubscription require(String clientId, String name) throws RefusedException {
        Destinations destinations = state.destinations();
        DurableSubscription exact = destinations.subscription(new SubscriptionKey(clientId, name));
        if (exact != null) {
            return exact;
        }
        List<DurableSubscription> found = destinations.subscriptions().stream()
                .filter(each -> each.key().name().equals(name))
                .filter(each -> clientId.isEmpty() || each.key().clientId().equals(clientId))
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        String reason = found.isEmpty() ? "no such subscription: " : "subscription name is ambiguous, specify the client id: ";
        throw new RefusedException(
                ErrorCode.NO_SUCH_SUBSCRIPTION, reason + "clientId=" + clientId + " subscription=" + name);
    }
}
