package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.InboundDelivery;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;

/**
 * The snapshots of a queue or subscription on several shards, read one after the other. For one thread; methods block.
 *
 * <p>A target stores a message before its source removes it. So the shards are read in the order of their
 * {@linkplain ShardMap#handoverRank ranks}, and a snapshot is taken only once those of all sources have been fetched. A
 * new map may change that order, and starts another pass. Either way, a message may be found twice, and is then
 * skipped.
 */
public final class ShardedBrowser {
    private final SessionShards shards;
    private final String queue;
    private final Subject subject;
    private final BrowsedMessages shown = new BrowsedMessages();
    private final ArrayDeque<ClientSession> waiting = new ArrayDeque<>();
    private final ArrayDeque<Snapshot> snapshots = new ArrayDeque<>();
    /** The shard map of the current pass; null without shards. */
    private ShardMap map;
    /** Whether a message that has been shown may be in a later snapshot. */
    private boolean mayRepeat;

    private boolean isReading;
    private boolean isComplete;

    /** The queue or subscription. */
    public interface Subject {
        /** The shards that may have its messages now. */
        List<ClientSession> shards() throws JMSException;

        /** Returns null to leave the shard out. */
        BrowserSnapshot snapshot(ClientSession session) throws JMSException;
    }

    private record Snapshot(ClientSession session, BrowserSnapshot messages) {}

    /**
     * Takes the first snapshots.
     *
     * @param queue null for a subscription
     */
    public ShardedBrowser(SessionShards shards, String queue, Subject subject) throws JMSException {
        this.shards = shards;
        this.queue = queue;
        this.subject = subject;
        beginPass();
        takeSnapshots();
    }

    private void beginPass() throws JMSException {
        ShardMap current = shards.map();
        List<ClientSession> sessions = subject.shards();
        map = current;
        snapshots.clear();
        waiting.clear();
        sessions.stream().sorted(Comparator.comparingInt(this::rank)).forEach(waiting::add);
    }

    private int rank(ClientSession session) {
        int rank = map == null ? ShardMap.HIGHEST_RANK : map.handoverRank(session.shard());
        return rank == 0 || isMoving() ? rank : ShardMap.HIGHEST_RANK;
    }

    private boolean isMoving() {
        if (map == null || map.moving() == null) {
            return false;
        }
        return queue == null ? !map.moving().isForQueues() : map.moving().concerns(queue, true);
    }

    private boolean isSource(ClientSession session) {
        return rank(session) < ShardMap.HIGHEST_RANK;
    }

    private void takeSnapshots() throws JMSException {
        while (!waiting.isEmpty()) {
            ClientSession session = waiting.peek();
            BrowserSnapshot snapshot = subject.snapshot(session);
            waiting.remove();
            if (snapshot != null) {
                snapshots.add(new Snapshot(session, snapshot));
                if (isSource(session) && !snapshot.isComplete()) {
                    return;
                }
            }
        }
    }

    /** Returns the next message, null at the end. */
    public InboundDelivery next() throws JMSException {
        while (!isComplete) {
            InboundDelivery delivery;
            try {
                delivery = nextOfShard();
            } catch (JMSException e) {
                if (!hasLostShard()) {
                    throw e;
                }
                delivery = null;
            }
            if (delivery != null) {
                return delivery;
            }
            endShard();
        }
        return null;
    }

    /** Whether a shard has been removed during this pass, in which case it has handed all its messages to others. */
    private boolean hasLostShard() {
        return map != null && (map.shards() & ~shards.map().shards()) != 0;
    }

    private InboundDelivery nextOfShard() throws JMSException {
        if (snapshots.isEmpty()) {
            takeSnapshots();
        }
        Snapshot first = snapshots.peek();
        if (first == null) {
            return null;
        } else if (!isReading && mayRepeat && !shown.expectRepeats()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.WRONG_SHARD,
                    "messages may have changed shards during a long enumeration, browse again: limit="
                            + BrowsedMessages.LIMIT);
        }
        isReading = true;
        InboundDelivery delivery;
        do {
            delivery = first.session().browsing().next(first.messages());
        } while (delivery != null && map != null && !shown.add(first.session().shard(), delivery));
        mayRepeat |= delivery != null && isSource(first.session());
        return delivery;
    }

    private void endShard() throws JMSException {
        // A shard announces a map before it hands over by it.
        if (map != null && shards.map().version() != map.version()) {
            beginPass();
            mayRepeat = true;
        } else {
            snapshots.poll();
            isComplete = snapshots.isEmpty() && waiting.isEmpty();
        }
        isReading = false;
    }
}
