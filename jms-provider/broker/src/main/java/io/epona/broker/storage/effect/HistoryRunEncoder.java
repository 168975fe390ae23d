package io.epona.broker.storage.effect;

import io.epona.broker.effects.HistoryArchivedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongBinaryOperator;
import org.agrona.MutableDirectBuffer;

/** Collects retained messages of one destination and journals them as a run. Reusable, and not thread-safe. */
public final class HistoryRunEncoder {
    /** The most that a run holds, unless it is one larger message. */
    public static final int MAX_LENGTH = 256 * 1024;

    /** The overhead per message in a run, in bytes. */
    public static final int MESSAGE_OVERHEAD = HistoryArchivedEncoder.MessagesEncoder.sbeBlockLength()
            + HistoryArchivedEncoder.MessagesEncoder.messageHeaderLength();

    /** The SBE header, the journal's record header and padding, at most. */
    private static final int RECORD_OVERHEAD = 48;

    private final JournalEffectWriter effects;
    private final NioBuffer bytes = NioBuffer.allocate(MAX_LENGTH);
    private final List<Entry> entries = new ArrayList<>();
    private int messagesLength;

    private record Entry(long number, long dueMs, StoredMessage message) {}

    public HistoryRunEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** The approximate size in the log of a run with this encoded length. */
    public static int recordLength(int encodedLength) {
        return encodedLength + RECORD_OVERHEAD;
    }

    /** Starts another run. */
    public void clear() {
        entries.clear();
        messagesLength = 0;
    }

    /**
     * Adds a message. One that exceeds {@link #MAX_LENGTH} must be the only one, and is not copied: it must stay valid
     * until {@link #write}.
     */
    public void add(long number, long dueMs, StoredMessage message) {
        StoredMessage kept = message;
        if (message.length() <= MAX_LENGTH) {
            bytes.putBytes(messagesLength, message.buffer(), message.offset(), message.length());
            kept = new StoredMessage(bytes, messagesLength, message.length(), message.checksum());
        }
        entries.add(new Entry(number, dueMs, kept));
        messagesLength += message.length();
    }

    /**
     * Replaces the due times, after the last message has been added.
     *
     * @param dueTimes maps a message's number and due time to its new due time
     * @param omitted the due time of the messages to leave out
     */
    public void updateDueTimes(LongBinaryOperator dueTimes, long omitted) {
        entries.replaceAll(entry ->
                new Entry(entry.number(), dueTimes.applyAsLong(entry.number(), entry.dueMs()), entry.message()));
        entries.removeIf(entry -> entry.dueMs() == omitted);
        messagesLength =
                entries.stream().mapToInt(entry -> entry.message().length()).sum();
    }

    /** The approximate size of the run in the log. */
    public int length() {
        return recordLength(encodedLength());
    }

    private int encodedLength() {
        return HistoryArchivedEncoder.BLOCK_LENGTH
                + HistoryArchivedEncoder.MessagesEncoder.HEADER_SIZE
                + entries.size() * MESSAGE_OVERHEAD
                + messagesLength;
    }

    /** Journals the messages as the history in {@code (after, last]}, and returns the position of the record. */
    public long write(int destination, long after, long last) {
        MutableDirectBuffer buffer =
                effects.claim(EffectType.HISTORY_ARCHIVED, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength());
        HistoryArchivedEncoder.MessagesEncoder group = new HistoryArchivedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .destination(destination)
                .after(after)
                .last(last)
                .messagesCount(entries.size());
        for (Entry entry : entries) {
            StoredMessage message = entry.message();
            group.next()
                    .number(entry.number())
                    .dueMs(entry.dueMs())
                    .checksum(message.checksumToKeep())
                    .putMessage(message.buffer(), message.offset(), message.length());
        }
        return effects.commit();
    }
}
