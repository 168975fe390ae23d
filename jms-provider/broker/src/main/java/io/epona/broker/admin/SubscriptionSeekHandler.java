package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.RouteResolver;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.search.StoredMessageSearch;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.MessageIndexQuery;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.DestinationKind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * Locates messages that serve as start positions, and seeks durable subscriptions to a new position. Event loop only.
 */
public final class SubscriptionSeekHandler {
    /** How many segments one request reads. The next request may have to reread one to find its position. */
    private static final long SEGMENTS_PER_REQUEST = 4;

    /** A message's number has the time at which its duty cycle began, and it may have been sent during that cycle. */
    private static final long ARRIVAL_MARGIN_MS = 1_000;

    private final DestinationRegistry destinations;
    private final RouteResolver routes;
    private final EpochClock clock;
    private final MessageHistoryMetadata metadata;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final IndexedJournal journal;
    private final boolean isDurable;

    /** @param isDurable whether there is a log on disk */
    public SubscriptionSeekHandler(
            DestinationRegistry destinations,
            RouteResolver routes,
            EpochClock clock,
            MessageHistoryMetadata metadata,
            SubscriptionCatchUpCoordinator catchUp,
            IndexedJournal journal,
            boolean isDurable) {
        this.destinations = destinations;
        this.routes = routes;
        this.clock = clock;
        this.metadata = metadata;
        this.catchUp = catchUp;
        this.journal = journal;
        this.isDurable = isDurable;
    }

    /**
     * Searches the log for a message, after the one with this number.
     *
     * @param destination without a kind, the URI to which the message was sent, or empty. Routes may have stored it
     *     elsewhere, so that does not narrow the search
     */
    public void locate(AdminRequest request, DestinationKind kind, String destination, String id, long after)
            throws RequestRejectedException {
        request.check(() -> {
            requirePermission(request, kind, destination);
            if (!isDurable) {
                throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
            }
            boolean hasKind = kind != DestinationKind.NONE;
            byte[] name = (hasKind ? destination : "").getBytes(StandardCharsets.UTF_8);
            String sentTo = hasKind ? "" : destination;
            // The search includes everything sent before the request.
            request.whenDurable(new Search(request, kind, name, sentTo, id, Math.max(1, after))::run);
        });
    }

    /**
     * A search without a destination kind needs no permission: a client that knows the message id has sent or received
     * the message, and learns nothing more.
     */
    private static void requirePermission(AdminRequest request, DestinationKind kind, String destination)
            throws RequestRejectedException {
        if (kind != DestinationKind.NONE && destination.isEmpty()) {
            request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        } else if (kind != DestinationKind.NONE) {
            boolean isTopic = kind == DestinationKind.TOPIC;
            request.authorizer()
                    .require(
                            Permission.RECEIVE,
                            isTopic ? PermissionScope.topic(destination) : PermissionScope.queue(destination));
        }
    }

    /**
     * For how long the log has had every message that was sent to a destination, consumed or not.
     *
     * @param uri empty if the destination is unknown
     * @return {@link Long#MAX_VALUE} if it has never dropped one
     */
    private long completeForMs(AdminRequest request, String uri) {
        long complete =
                metadata.lastNumberWithCommitsBegunBy(metadata.segments().dropped());
        SendDestination sentTo = findPermitted(request, uri);
        if (sentTo != null) {
            long own = metadata.oldestStart(sentTo.number(), sentTo.isQueue(), sentTo.name());
            complete = routes.hasRoutes(sentTo) ? Math.max(own, complete) : own;
        }
        return complete == 0
                ? Long.MAX_VALUE
                : Math.max(0, clock.time() - MessageNumbers.timeMs(complete) - ARRIVAL_MARGIN_MS);
    }

    /** Null unless the destination exists and the client may send to it. */
    private SendDestination findPermitted(AdminRequest request, String uri) {
        String name = uri.substring(Math.min(uri.length(), "queue://".length()));
        if (uri.startsWith("queue://") && request.authorizer().has(Permission.SEND, PermissionScope.queue(name))) {
            MessageQueue queue = destinations.findQueue(name);
            return queue == null ? null : destinations.sendDestinations().of(queue);
        } else if (uri.startsWith("topic://")
                && request.authorizer().has(Permission.SEND, PermissionScope.topic(name))) {
            Topic topic = destinations.findTopic(name);
            return topic == null || topic.isPattern()
                    ? null
                    : destinations.sendDestinations().of(topic);
        }
        return null;
    }

    /** Searches for one message in a series of event loop tasks. */
    private final class Search {
        private final AdminRequest request;
        private final DestinationKind kind;
        private final byte[] destination;
        private final String sentTo;
        private final String messageId;
        private final byte[] id;
        private final long after;
        private final EncodedMessage encoded = new EncodedMessage();
        private StoredMessageSearch search;
        private int taskCount;

        Search(AdminRequest request, DestinationKind kind, byte[] destination, String sentTo, String id, long after) {
            this.request = request;
            this.kind = kind;
            this.destination = destination;
            this.sentTo = sentTo;
            this.messageId = id;
            this.id = id.getBytes(StandardCharsets.UTF_8);
            this.after = after;
        }

        void run() {
            if (!request.isAwaited()) {
                return;
            }
            try {
                request.check(this::step);
            } catch (RequestRejectedException e) {
                request.reject(e);
            }
        }

        private void step() throws RequestRejectedException {
            try {
                // A filling disk may have dropped the part that was being read, after its messages were copied.
                if (search == null || search.isLost()) {
                    search = new StoredMessageSearch(
                            journal, metadata, after, 0, MessageIndexQuery.messageId(messageId), this::mayHaveIt);
                }
                long formerResume = Math.max(after, resumeAfter());
                boolean isFound = find();
                taskCount += search.isInRuns() || search.isAwaitingRead() ? 0 : 1;
                boolean isComplete = isFound || search.isAtEnd();
                // Copies do not advance the number, so a request cannot end among them.
                if (isComplete || hasReadEnough() && resumeAfter() > formerResume) {
                    search.close();
                    long number = isFound ? search.found() : resumeAfter();
                    BulkResult result =
                            BulkResult.ofSearch(isFound, number, completeForMs(request, sentTo), isComplete);
                    request.respond(socket -> AdminResponseEncoder.handled(socket, request.number(), result));
                } else {
                    search.continueWith(this::run);
                }
            } catch (JournalFailedException e) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
            }
        }

        /** The next request repeats the last message. After it, a scan would skip segments that hold only copies. */
        private long resumeAfter() {
            return search.number() - 1;
        }

        private boolean hasReadEnough() {
            return (long) taskCount * JournalReadBudget.STEP_LENGTH
                    >= SEGMENTS_PER_REQUEST * journal.journal().segmentLength();
        }

        private boolean mayHaveIt(RetainedDestination each) {
            return destination.length == 0
                    || Arrays.equals(destination, each.name().getBytes(StandardCharsets.UTF_8));
        }

        private boolean find() {
            search.refill();
            while (search.next(Long.MAX_VALUE)) {
                StoredMessage message = search.message();
                if (encoded.wrap(message.buffer(), message.offset(), message.length())
                        && (kind == DestinationKind.NONE || encoded.isForQueue() == (kind == DestinationKind.QUEUE))
                        && encoded.has(MessagePart.MESSAGE_ID, id)
                        && (destination.length == 0 || encoded.has(MessagePart.DESTINATION, destination))) {
                    return true;
                }
            }
            return false;
        }
    }

    public void seek(AdminRequest request, String clientId, String name, long from) throws RequestRejectedException {
        DurableSubscription subscription = require(clientId, name);
        PermissionScope topic = PermissionScope.topic(subscription.topic().name());
        request.authorizer().require(Permission.ADMINISTER, topic);
        if (!subscription.queue().isIdle()
                || !subscription.queue().awaitedHolders().all().isEmpty()) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription is in use, close its consumers first: "
                            + subscription.key().describe() + " consumers="
                            + subscription.queue().consumerCount() + " inFlight="
                            + subscription.queue().lockedCount());
        }
        long after = request.get(() -> catchUp.locate(subscription.topic(), from));
        if (from == StartPosition.NOW) {
            catchUp.seekToEnd(subscription);
            request.doneWhenDurable();
        } else {
            catchUp.seek(subscription, after, from != StartPosition.OLDEST, gap -> respondToSeek(request, gap));
        }
        request.authorizer()
                .audit("sought", "destination", topic, "clientId", clientId, "subscription", name, "from", from);
    }

    /** @param gap why history is missing, null if none is */
    private static void respondToSeek(AdminRequest request, String gap) {
        if (gap == null) {
            request.doneWhenDurable();
        } else {
            request.reject(new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "seek is incomplete: cause=" + gap));
        }
    }

    /**
     * Returns the given client's subscription. Without a client id, returns the subscription that has none, or else the
     * only one of that name.
     */
    private DurableSubscription require(String clientId, String name) throws RequestRejectedException {
        DurableSubscription exact = destinations.subscription(new SubscriptionKey(clientId, name));
        if (exact != null) {
            return exact;
        }
        List<DurableSubscription> found = destinations.subscriptions().stream()
                .filter(durableSubscription -> durableSubscription.key().name().equals(name))
                .filter(durableSubscription -> clientId.isEmpty()
                        || durableSubscription.key().clientId().equals(clientId))
                .toList();
        if (found.size() == 1) {
            return found.getFirst();
        }
        String reason =
                found.isEmpty() ? "no such subscription: " : "subscription name is ambiguous, specify the client id: ";
        throw new RequestRejectedException(
                ErrorCode.NO_SUCH_SUBSCRIPTION, reason + "clientId=" + clientId + " subscription=" + name);
    }
}
