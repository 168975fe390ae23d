package io.epona.broker.session;

import io.epona.broker.message.queue.QueueConsumer;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Orders one consumer's deliveries among those of its session, since delivery ids count per consumer. A <em>turn</em>
 * is a run of the session's deliveries to one consumer, so a session with one consumer records only one. Event loop
 * only.
 */
final class DeliveryOrder {
    private static final int MIN_CAPACITY = 16;

    private final Turns turns;

    /** Pairs of a turn's first delivery id and its number, both ascending; null before the first delivery. */
    private LongArrayList runs;

    private long lastTurn = -1;

    /** The turns of one session so far. */
    static final class Turns {
        private long count;
    }

    DeliveryOrder(Turns turns) {
        this.turns = turns;
    }

    /** Records deliveries that are already in flight. */
    void onDelivered(QueueConsumer consumer, long firstId) {
        if (lastTurn == turns.count) {
            return;
        }
        runs = runs == null ? new LongArrayList() : runs;
        if (runs.size() > MIN_CAPACITY + 4 * consumer.inFlightCount()) {
            dropSettled(consumer, firstId);
        }
        lastTurn = ++turns.count;
        runs.addLong(firstId);
        runs.addLong(lastTurn);
    }

    private void dropSettled(QueueConsumer consumer, long nextId) {
        LongArrayList kept = new LongArrayList();
        for (int i = 0; i < runs.size(); i += 2) {
            long end = i + 2 < runs.size() ? runs.getLong(i + 2) : nextId;
            if (consumer.hasAnyInFlight(runs.getLong(i), end - 1)) {
                kept.addLong(runs.getLong(i));
                kept.addLong(runs.getLong(i + 1));
            }
        }
        runs = kept;
    }

    /** Forgets the deliveries from this id on, because a resumed consumer uses their ids again. */
    void rewind(long nextId) {
        while (runs != null && !runs.isEmpty() && runs.getLong(runs.size() - 2) >= nextId) {
            runs.removeAt(runs.size() - 1);
            runs.removeAt(runs.size() - 1);
        }
        lastTurn = -1;
    }

    /** Returns 0 for a delivery that an earlier incarnation of the broker or another consumer has made. */
    long turnOf(long deliveryId) {
        long turn = 0;
        for (int i = 0; runs != null && i < runs.size() && runs.getLong(i) <= deliveryId; i += 2) {
            turn = runs.getLong(i + 1);
        }
        return turn;
    }
}
