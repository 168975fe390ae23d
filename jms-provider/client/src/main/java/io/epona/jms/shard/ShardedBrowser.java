package io.epona.jms.shard;

import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.InboundDelivery;
import jakarta.jms.JMSException;
import java.util.ArrayDeque;

/** The snapshots of a queue or subscription on several shards, read one after the other. For one thread. */
public final class ShardedBrowser {
    private final ArrayDeque<Snapshot> snapshots = new ArrayDeque<>();

    private record Snapshot(ClientSession session, BrowserSnapshot messages) {}

    public void add(ClientSession session, BrowserSnapshot snapshot) {
        snapshots.add(new Snapshot(session, snapshot));
    }

    /** Returns the next message, null at the end. Blocks if another batch has to be fetched. */
    public InboundDelivery next() throws JMSException {
        for (Snapshot first = snapshots.peek(); first != null; first = snapshots.peek()) {
            InboundDelivery delivery = first.session().browsing().next(first.messages());
            if (delivery != null) {
                return delivery;
            }
            snapshots.remove();
        }
        return null;
    }
}
