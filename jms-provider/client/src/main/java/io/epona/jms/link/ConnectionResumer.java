package io.epona.jms.link;

import io.epona.jms.receive.ConsumerHistory;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Declares a connection's temporary destinations and sessions on a new link, and tells the broker when that is
 * complete. Event loop only.
 */
final class ConnectionResumer {
    private static final AsyncLogger LOG = AsyncLogger.of(ConnectionResumer.class);

    private final FrameWriter writer;
    private final FrameRoutingTable routingTable;
    private final TemporaryDestinationRegistry temporaryNames;
    private final ConsumerHistory consumerHistory;
    private final ConnectionListener listener;

    /** The sessions still to check, starting with the first that had not resumed at the last check. */
    private final ArrayDeque<ClientSession> resuming = new ArrayDeque<>();
    /** The topics of lost non-durable subscriptions. They are reported once a resume has created them all again. */
    private final SortedSet<String> interruptedTopics = new TreeSet<>();

    ConnectionResumer(
            FrameWriter writer,
            FrameRoutingTable routingTable,
            TemporaryDestinationRegistry temporaryNames,
            ConsumerHistory consumerHistory,
            ConnectionListener listener) {
        this.listener = listener;
        this.writer = writer;
        this.routingTable = routingTable;
        this.temporaryNames = temporaryNames;
        this.consumerHistory = consumerHistory;
    }

    /**
     * @param isSameIncarnation whether the broker has not restarted since the last link
     * @param isKnown whether the broker has kept the connection's state
     * @param absentMs see {@link Heartbeats#absentMs}
     */
    void begin(boolean isSameIncarnation, boolean isKnown, long absentMs) {
        if (!isSameIncarnation || !isKnown) {
            routingTable.sessions().forEach(session -> session.events().addNonDurableTopicsTo(interruptedTopics));
        }
        if (!isSameIncarnation) {
            routingTable.sessions().forEach(session -> session.events().onRestartFound(absentMs));
        }
        resuming.clear();
        resuming.addAll(routingTable.sessions());
        temporaryNames.reopen(writer);
        routingTable.sessions().forEach(session -> session.events().onLink(isSameIncarnation));
    }

    /** Completes the resume if all sessions have resumed, and returns whether they have. */
    boolean tryComplete() {
        while (!resuming.isEmpty()
                && (isClosed(resuming.peek()) || resuming.peek().events().isResumed())) {
            resuming.poll();
        }
        if (resuming.isEmpty()) {
            writer.write(ConnectionFrameEncoder.resumeComplete(consumerHistory.hasHadShortLived()));
        }
        return resuming.isEmpty();
    }

    /** Reports once for all subscribers, since an exception listener may replace the connection on each call. */
    void reportInterruptions() {
        if (!interruptedTopics.isEmpty()) {
            ErrorCodeAndText gap = new ErrorCodeAndText(
                    ErrorCode.SUBSCRIPTION_INTERRUPTED,
                    "non-durable subscription was created again, and may have missed messages: topic="
                            + interruptedTopics.first() + " topicCount=" + interruptedTopics.size());
            interruptedTopics.clear();
            LOG.warn("{} code={}", gap.text(), gap.code().label());
            listener.onSubscriptionInterrupted(gap.toException());
        }
    }

    private boolean isClosed(ClientSession session) {
        return routingTable.session(session.number()) != session;
    }
}
