package io.epona.jms.link;

import io.epona.jms.receive.ConsumerHistory;
import io.epona.jms.session.FrameWriter;
import java.util.ArrayDeque;

/**
 * Declares a connection's temporary destinations and sessions on a new link, and tells the broker when that is
 * complete. Event loop only.
 */
final class ConnectionResumer {
    private final FrameWriter writer;
    private final FrameRoutingTable routingTable;
    private final TemporaryDestinationRegistry temporaryNames;
    private final ConsumerHistory consumerHistory;

    /** The sessions still to check, starting with the first that had not resumed at the last check. */
    private final ArrayDeque<ClientSession> resuming = new ArrayDeque<>();

    ConnectionResumer(
            FrameWriter writer,
            FrameRoutingTable routingTable,
            TemporaryDestinationRegistry temporaryNames,
            ConsumerHistory consumerHistory) {
        this.writer = writer;
        this.routingTable = routingTable;
        this.temporaryNames = temporaryNames;
        this.consumerHistory = consumerHistory;
    }

    /**
     * @param isSameIncarnation whether the broker has not restarted since the last link
     * @param absentMs see {@link Heartbeats#absentMs}
     */
    void begin(boolean isSameIncarnation, long absentMs) {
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

    private boolean isClosed(ClientSession session) {
        return routingTable.session(session.number()) != session;
    }
}
