package io.epona.jms.link;

import io.epona.jms.session.FrameWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Lets one broker connection at a time deliver a message that may crash this process. Shards do not know of each
 * other's deliveries, so each would otherwise blame its own message for the same crash. A connection is identified by
 * its writer. Event loop only.
 */
final class IsolationTurns {
    /** The first has the turn. */
    private final Deque<FrameWriter> line = new ArrayDeque<>();

    void request(FrameWriter connection) {
        if (!line.contains(connection)) {
            line.add(connection);
            if (line.size() == 1) {
                connection.write(ConnectionFrameEncoder.isolationGranted());
            }
        }
    }

    /** Called when a broker gives the turn back, and when a link ends. */
    void end(FrameWriter connection) {
        boolean hadTurn = line.peek() == connection;
        line.remove(connection);
        if (hadTurn && !line.isEmpty()) {
            line.element().write(ConnectionFrameEncoder.isolationGranted());
        }
    }
}
