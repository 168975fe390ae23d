package io.epona.broker.destination;

import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.message.FieldReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;

/** A queue or topic as the target of sends. Producers cache it, so it records whether it has been deleted. */
public final class SendDestination {
    /** A target without queues, which discards all messages. */
    public static final SendDestination NOWHERE = new SendDestination(0, "", true, List.of(), null);

    private final int number;
    private final String text;
    private final byte[] name;
    private final boolean isQueue;

    /** Empty for a topic. */
    private List<MessageQueue> queues;

    private final List<SendDestination> alone = List.of(this);
    /** Null for a queue, and once the topic has been deleted. */
    private Topic topic;

    private boolean isDeleted;
    private boolean isRetained;
    private boolean hasJournaled;
    private DuplicateDetection duplicateDetection = DuplicateDetection.DEFAULT;
    /** Null unless it has limits, or its senders are paused. */
    private DestinationSendGate sendGate;
    /** Null unless it is a topic with limits or last values. */
    private BacklogIndexRegistry backlogs;

    private List<ExpandedRoute> routes = List.of();
    /** The version of the route table from which {@link #routes} were expanded. */
    private long routesVersion;

    private SendDestination(int number, String text, boolean isQueue, List<MessageQueue> queues, Topic topic) {
        this.number = number;
        this.text = text;
        this.name = text.getBytes(StandardCharsets.UTF_8);
        this.isQueue = isQueue;
        this.queues = queues;
        this.topic = topic;
    }

    static SendDestination of(MessageQueue queue) {
        return new SendDestination(queue.number(), queue.name(), true, List.of(queue), null);
    }

    /** A topic's messages go to the matching subscriptions that exist at the time of the send. */
    static SendDestination of(Topic topic) {
        return new SendDestination(topic.number(), topic.name(), false, List.of(), topic);
    }

    /** Called before messages are added. Counts those sent to a topic; queues count their own. */
    public void onPublished(long count) {
        if (topic != null) {
            topic.onPublished(count);
        }
        if (sendGate != null) {
            sendGate.onPublished();
        }
        if (backlogs != null) {
            backlogs.onPublished(text);
        }
    }

    void setBacklogs(BacklogIndexRegistry newBacklogs) {
        backlogs = newBacklogs;
    }

    /** Called when its messages with numbers in an inclusive range enter queues. */
    public void onQueued(long firstNumber, long lastNumber) {
        if (topic != null) {
            topic.onQueued(firstNumber, lastNumber);
        }
    }

    /** Called when one of its messages has been journaled. */
    public void onJournaled() {
        hasJournaled = true;
    }

    boolean hasJournaled() {
        return hasJournaled;
    }

    /** The gate that may block or reject sends, or null. */
    public DestinationSendGate sendGate() {
        return sendGate;
    }

    void setSendGate(DestinationSendGate newIntake) {
        sendGate = newIntake;
    }

    /** Whether the journal retains its messages, even those that are in no queue. */
    public boolean isRetained() {
        return isRetained;
    }

    /** Whether a subscription gets this topic's messages from history, and not yet live. */
    public boolean hasCatchUpSubscription() {
        return topic != null && topic.matching().hasWithheld();
    }

    void setRetained(boolean isNowRetained) {
        isRetained = isNowRetained;
    }

    public DuplicateDetection duplicateDetection() {
        return duplicateDetection;
    }

    void setDuplicateDetection(DuplicateDetection detection) {
        duplicateDetection = detection;
    }

    /**
     * The destinations that store a message that no route takes. Always the same list, so that a send allocates none.
     */
    public List<SendDestination> alone() {
        return alone;
    }

    /** Returns null unless the routes were expanded from this version of the route table. */
    public List<ExpandedRoute> routes(long version) {
        return routesVersion == version ? routes : null;
    }

    public void setRoutes(List<ExpandedRoute> expanded, long version) {
        routes = expanded;
        routesVersion = version;
    }

    /** The number of the queue or topic; 0 if it does not survive a restart. */
    public int number() {
        return number;
    }

    /** The name of the queue or topic in UTF-8, to recognise it without decoding. */
    public byte[] name() {
        return name;
    }

    public String nameText() {
        return text;
    }

    /** Whether these UTF-8 bytes are its name. */
    public boolean hasName(DirectBuffer buffer, int offset, int length) {
        return FieldReader.hasContent(buffer, offset, length, name);
    }

    public boolean isQueue() {
        return isQueue;
    }

    /** Whether the destination has been deleted. */
    public boolean isDeleted() {
        return isDeleted;
    }

    /**
     * Whether its deletion rolls back the transactions that have sent to it. That of a temporary destination does not:
     * a reply to a requester that has gone is dropped, as it would be just after the commit. A rollback would make
     * every retry of the request fail alike.
     */
    public boolean failsTransactions() {
        return isDeleted && !TemporaryDestinations.isTemporary(text);
    }

    /**
     * Marks the target as deleted, so that producers look up its name again. It has no queues from then on, not even
     * wildcard subscriptions.
     */
    public void retire() {
        isDeleted = true;
        queues = List.of();
        topic = null;
    }

    /** All queues, regardless of selectors. Valid until a subscription is added or removed. */
    public List<MessageQueue> queues() {
        return topic == null ? queues : topic.subscriptions();
    }

    /** An upper bound of the number of queues that accept one message. */
    public int maxFanOut() {
        return topic == null ? queues.size() : topic.matching().maxFanOut();
    }

    /** The sum of {@link #maxFanOut()} over these destinations. */
    public static long maxFanOut(List<SendDestination> destinations) {
        long sum = 0;
        for (int i = 0; i < destinations.size(); i++) {
            sum += destinations.get(i).maxFanOut();
        }
        return sum;
    }

    /** Whether any of the queues filters messages. */
    public boolean isSelective() {
        return topic != null && topic.matching().isSelective();
    }

    /** The number of its durable subscriptions, including wildcard subscriptions. */
    public int durableSubscriptionCount() {
        return topic == null ? 0 : topic.matching().durableCount();
    }

    /**
     * The queues that accept a message.
     *
     * @param sender null if the broker itself sends it
     * @param scratch a scratch list for the result
     */
    public List<MessageQueue> selected(
            StoredMessage message, SendingConnectionIdentity sender, List<MessageQueue> scratch) {
        return topic == null
                ? queues
                : ImportTargets.restrict(topic.matching().select(message, sender, scratch), message);
    }

    public String uri() {
        return (isQueue ? "queue://" : "topic://") + nameText();
    }

    /** For errors. */
    public String describe() {
        return (isQueue ? "queue=" : "topic=") + nameText();
    }
}
