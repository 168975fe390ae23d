package io.epona.broker.storage.archive;

import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import java.nio.charset.StandardCharsets;

/**
 * Knows the last persistent message of each topic that the journal never got, because the topic had no retention and no
 * durable subscription took it. The history is incomplete up to there. An export also uses this for the messages that a
 * destination no longer retained, of which an imported journal has no other trace, and a shard for those that a move
 * has left on another. Event loop only.
 *
 * <p>The gap is journaled as the sequence of an internal producer, and only twice: as <em>open</em> with the first such
 * message, and as <em>closed</em> when the topic gets retention. After a restart an open gap therefore reaches up to
 * the restart. The sequence is twice the message number, plus 1 if the gap is closed. The producer id derives from the
 * name, so it stays valid across an export and import.
 */
public final class HistoryGaps {
    private static final long PRODUCER_RANGE = 1L << 56;
    private static final long FIRST_PRODUCER = Long.MIN_VALUE + PRODUCER_RANGE;

    /**
     * Its sequence is the highest message number whose original record a cluster's leader, a site or the source of a
     * repair has dropped.
     */
    public static final long DROPS_PRODUCER = FIRST_PRODUCER + 2 * PRODUCER_RANGE;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long CLOSED = 1;

    private final DuplicateSendDetector duplicateDetector;
    private final JournalEffectWriter effects;

    public HistoryGaps(DuplicateSendDetector duplicateDetector, JournalEffectWriter effects) {
        this.duplicateDetector = duplicateDetector;
        this.effects = effects;
    }

    private static long producerOf(boolean isQueue, byte[] name) {
        long hash = FNV_OFFSET;
        for (byte each : name) {
            hash = (hash ^ each & 0xFF) * FNV_PRIME;
        }
        return FIRST_PRODUCER + (isQueue ? PRODUCER_RANGE : 0) + (hash >>> Byte.SIZE);
    }

    /** The id under which the gap of a destination is journaled. */
    public static long producerOf(boolean isQueue, String name) {
        return producerOf(isQueue, name.getBytes(StandardCharsets.UTF_8));
    }

    private boolean isOpen(long producer) {
        long sequence = duplicateDetector.lastSequence(producer);
        return sequence != 0 && (sequence & CLOSED) == 0;
    }

    /** The number of the last message that is missing from a destination's history, or 0. */
    public long lastMissing(boolean isQueue, byte[] name) {
        return duplicateDetector.lastSequence(producerOf(isQueue, name)) / 2;
    }

    /**
     * Notes that a persistent message to a topic is not journaled.
     *
     * @return whether a record was written
     */
    public boolean onNotJournaled(byte[] topic, long number) {
        long producer = producerOf(false, topic);
        if (isOpen(producer)) {
            duplicateDetector.advance(producer, 2 * number);
            return false;
        }
        record(producer, 2 * number);
        return true;
    }

    /** Notes that all further messages of a topic are journaled. */
    public void onRetained(String topic) {
        long producer = producerOf(false, topic);
        if (isOpen(producer)) {
            record(producer, duplicateDetector.lastSequence(producer) | CLOSED);
        }
    }

    /** Notes that a destination's messages up to a number may be on a shard that no longer serves it. */
    public void onLeftBehind(boolean isQueue, String name, long number) {
        long producer = producerOf(isQueue, name);
        record(producer, 2 * number + (isOpen(producer) ? 0 : CLOSED));
    }

    private void record(long producer, long sequence) {
        effects.producerAdvanced(producer, sequence);
        duplicateDetector.advance(producer, sequence, effects.lastPosition());
        duplicateDetector.adopt(producer);
    }

    /**
     * Notes that a cluster's leader is about to drop the original records up to a message number. Segments end at other
     * places on other nodes, so the next leader may still have some of them. It must not retain those: the history
     * would have an unnoticed gap once this node leads again.
     */
    public void onLeaderDrops(long number) {
        if (number > lastDroppedByLeaders()) {
            record(DROPS_PRODUCER, number);
        }
    }

    /** The message number after which no leader has dropped an original record; 0 if none ever has. */
    public long lastDroppedByLeaders() {
        return duplicateDetector.lastSequence(DROPS_PRODUCER);
    }

    /** Called once after recovery, so that {@link #lastDroppedByLeaders} does not expire like a client's producer. */
    public void recoverDrops() {
        duplicateDetector.adopt(DROPS_PRODUCER);
    }

    /** For an export: notes, without journaling it, that the history has nothing up to the destination's start. */
    public void noteTruncation(RetainedDestination destination) {
        long producer = producerOf(destination.isQueue(), destination.name());
        if (destination.start() > 0) {
            duplicateDetector.advance(producer, 2 * destination.start() + (isOpen(producer) ? 0 : CLOSED));
        }
    }

    /** Forgets the gap of a destination that has been deleted. */
    public void onDeleted(boolean isQueue, String name) {
        if (duplicateDetector.forget(producerOf(isQueue, name))) {
            effects.producerForgotten(producerOf(isQueue, name));
        }
    }

    /**
     * Called for each queue and topic after recovery.
     *
     * @param lastNumber the highest message number so far
     * @return the number of its last missing message, which later messages must exceed
     */
    public long recover(boolean isQueue, String name, long lastNumber) {
        long producer = producerOf(isQueue, name);
        duplicateDetector.adopt(producer);
        if (isOpen(producer)) {
            duplicateDetector.advance(producer, 2 * lastNumber);
        }
        return duplicateDetector.lastSequence(producer) / 2;
    }
}
