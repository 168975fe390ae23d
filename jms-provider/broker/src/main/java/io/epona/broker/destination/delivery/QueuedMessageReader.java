package io.epona.broker.destination.delivery;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueReadAhead;
import io.epona.broker.message.queue.RunVerifier;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.body.StoredBody;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalReads;
import io.epona.journal.JournalRecordView;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FrameTail;
import java.util.Arrays;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Reads and verifies queued messages from the journal or memory. The reader points at one message at a time, until the
 * journal is next used. Corruption is reported for quarantine and never thrown.
 */
public final class QueuedMessageReader implements RunVerifier {
    /** The most that a record adds to its message: 14 bytes for each of 65,534 queues, and the fixed fields. */
    public static final int MAX_RECORD_OVERHEAD = 1024 * 1024;
    /** A generous estimate of what precedes the message in a record for a few queues. */
    private static final int USUAL_RECORD_OVERHEAD = 256;

    /** Matches no entry, so that {@link #readAgain} does not look into a record that could not be read. */
    private static final long NO_POSITION = Long.MIN_VALUE;

    private final Journal journal;
    private final JournalReads reads;
    private final InMemoryMessageStore memory;
    private final ExternalBodyStore bodies;
    private final PendingCorruptionReports corruption;
    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord stored = new JournalMessageRecord();
    private final NioBuffer content = new NioBuffer();
    private long position;
    private DirectBuffer buffer;
    private int offset;
    private int length;
    private int checksum;
    private boolean isPersistent;
    /** Whether the first message of the current run admits no others. */
    private boolean isRunClosed;

    // The large message that the current dispatch has verified last.

    private long verifiedPosition = NO_POSITION;
    private long verifiedNumber;

    private long missedPosition = NO_POSITION;

    public QueuedMessageReader(
            Journal journal,
            InMemoryMessageStore memory,
            ExternalBodyStore bodies,
            PendingCorruptionReports corruption) {
        this.bodies = bodies;
        this.journal = journal;
        this.reads = journal.reads();
        this.memory = memory;
        this.corruption = corruption;
    }

    /** Like {@link #fetch(QueueEntryChunk, int, int)}, for a reader that goes through the whole queue. */
    public boolean fetch(QueueEntryChunk chunk, int index) {
        return fetch(chunk, index, Integer.MAX_VALUE);
    }

    @Override
    public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
        long at = chunk.position(index);
        if (at < 0 || reads.isInTail(at)) {
            return true;
        }
        boolean isFetched = reads.fetch(at, chunk.length(index) + USUAL_RECORD_OVERHEAD);
        // Entering a chunk reads ahead even without a miss, so that a steady reader need not wait.
        if (isFetched && (index > 0 || aheadCount == 0)) {
            return true;
        }
        // A reader that has missed a record may try again several times before the read has even started.
        if (at != missedPosition) {
            missedPosition = at;
            QueueReadAhead.visit(chunk, index, aheadCount, reads.maxReadAheadLength(), this::readAhead);
        }
        return isFetched;
    }

    private boolean readAhead(long at, int messagesLength) {
        return reads.readAhead(at, messagesLength + USUAL_RECORD_OVERHEAD);
    }

    /** See {@link JournalReads#park}. */
    public void park(Runnable resume) {
        reads.park(resume);
    }

    /**
     * Points at the message of an entry.
     *
     * @return false if the message is corrupt. It is then reported, and the reader points at a placeholder
     */
    boolean read(QueueEntryChunk chunk, int index) {
        if (find(chunk, index) && MessageChecksum.matches(checksum, buffer, offset, length) && hasDeliverableBody()) {
            return true;
        }
        corruption.report(chunk, index);
        position = NO_POSITION;
        pointAt(placeholder(MessageQueue.of(chunk).fullName()));
        return false;
    }

    /** Like {@link #fetch}, for a scan towards the head of the queue. */
    public boolean fetchBackwards(QueueEntryChunk chunk, int index) {
        if (fetch(chunk, index, 0)) {
            return true;
        }
        int first = index;
        for (long bytes = 0; first > 0 && bytes < reads.maxReadAheadLength(); first--) {
            bytes += chunk.length(first - 1);
        }
        boolean hasRoom = true;
        for (int each = first; each < index && hasRoom; each++) {
            hasRoom = chunk.isGone(each)
                    || chunk.position(each) < 0
                    || readAhead(chunk.position(each), chunk.length(each));
        }
        return false;
    }

    private boolean hasDeliverableBody() {
        ExternalBody body = externalBody();
        return body == null || bodies.isDeliverable(body);
    }

    @Override
    public boolean verifyFirst(QueueEntryChunk chunk, int index) {
        // Each subscription of a topic delivers the same bytes, and verifying a large message takes milliseconds.
        boolean isVerified = chunk.position(index) == verifiedPosition && chunk.number(index) == verifiedNumber;
        boolean isIntact = isVerified && find(chunk, index) || read(chunk, index);
        if (isIntact && length > Protocol.LARGE_FRAME_LENGTH) {
            verifiedPosition = position;
            verifiedNumber = chunk.number(index);
        }
        isRunClosed = needsOwnRun();
        return isIntact;
    }

    /** Forgets what earlier dispatches have verified, since it may have been damaged meanwhile. */
    void beginDispatch() {
        verifiedPosition = NO_POSITION;
        missedPosition = NO_POSITION;
    }

    @Override
    public boolean verifyNext(QueueEntryChunk chunk, int index) {
        return !isRunClosed
                && seek(chunk, index)
                && !needsOwnRun()
                && MessageChecksum.matches(checksum, buffer, offset, length);
    }

    /** Reading an external body uses the journal, which invalidates the record. */
    private boolean needsOwnRun() {
        return ExternalBody.isIn(buffer, offset, length);
    }

    /** Points at a message of the run that was just verified. Only this reader may have used the journal since. */
    void readAgain(QueueEntryChunk chunk, int index) {
        if (!seek(chunk, index)) {
            read(chunk, index);
        }
    }

    /** Points at a message without using the journal. Returns false unless it is in memory or in the current record. */
    private boolean seek(QueueEntryChunk chunk, int index) {
        if (chunk.position(index) < 0) {
            return find(chunk, index);
        } else if (chunk.position(index) != position || !stored.seek(chunk.number(index))) {
            return false;
        }
        pointAt(stored.stored());
        return true;
    }

    /** Returns false if the record is corrupt, unless it is a batch in which this message is unharmed. */
    private boolean find(QueueEntryChunk chunk, int index) {
        position = chunk.position(index);
        long number = chunk.number(index);
        if (position < 0) {
            isPersistent = false;
            pointAt(memory.message(~position, content));
            return true;
        }
        try {
            journal.read(position, record);
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                return findInDamagedBatch(number);
            }
            throw e;
        }
        if (!stored.wrap(record) || !stored.seek(number)) {
            throw new IllegalStateException(
                    "record lacks the message: position=" + position + " type=" + record.type() + " number=" + number);
        }
        isPersistent = !stored.isSpilled();
        pointAt(stored.stored());
        return true;
    }

    private boolean findInDamagedBatch(long number) {
        if (!stored.readDamaged(journal, position) || !stored.seek(number)) {
            return false;
        }
        isPersistent = true;
        pointAt(stored.stored());
        return true;
    }

    /**
     * Well-formed, so that its headers can be read, but with a wrong checksum, so that no copy passes as the original.
     */
    private static StoredMessage placeholder(QueueName queue) {
        StoredMessage empty = new GeneratedMessageEncoder()
                .encode(
                        new GeneratedMessageEncoder.MessageContent(
                                !queue.isTopic(), queue.destination(), "", Map.of(), ""),
                        0);
        return new StoredMessage(empty.buffer(), empty.offset(), empty.length(), empty.checksumToKeep() == 1 ? 2 : 1);
    }

    /** Reads a message for its headers. A corrupt one yields a placeholder without id and properties. */
    public StoredMessage stored(QueueEntryChunk chunk, int index) {
        read(chunk, index);
        return current();
    }

    /** Reads a message for copying; null if it is corrupt. */
    public StoredMessage intact(QueueEntryChunk chunk, int index) {
        return read(chunk, index) ? current() : null;
    }

    /** Reads a message of a large transaction, which is in no queue yet; null if it is corrupt. */
    public StoredMessage pending(QueueEntryChunk chunk, int index) {
        if (find(chunk, index) && current().isIntact()) {
            return current();
        }
        corruption.report(chunk.position(index));
        return null;
    }

    /** Quarantines the bytes of a corrupt message of a large transaction, which no queue will refer to. */
    public void quarantinePending(QueueEntryChunk chunk, int index) {
        byte[] message = salvage(chunk, index);
        corruption.report(new PendingCorruptionReports.Orphan(
                chunk.position(index), message == null ? rawRecord(chunk, index, 0) : message));
    }

    /** Returns a message's bytes without verification, or null if it cannot be located in its record. */
    public byte[] salvage(QueueEntryChunk chunk, int index) {
        if (find(chunk, index)) {
            return current().bytes();
        }
        int messageLength = chunk.length(index);
        if (stored.readDamaged(journal, position)) {
            boolean isLocated = stored.seekUnverified(chunk.number(index)) && stored.length() == messageLength;
            return isLocated ? stored.stored().bytes() : null;
        }
        // The message is the last part of the record body, after its length field.
        content.wrap(Arrays.copyOf(
                journal.readUnchecked(position, JournalRecordFormat.HEADER_LENGTH), JournalRecordFormat.HEADER_LENGTH));
        long start =
                (long) JournalRecordFormat.HEADER_LENGTH + JournalRecordFormat.bodyLength(content, 0) - messageLength;
        if (start > JournalRecordFormat.HEADER_LENGTH && start < MAX_RECORD_OVERHEAD) {
            byte[] bytes = journal.readUnchecked(position, (int) start + messageLength);
            content.wrap(bytes);
            if (bytes.length == start + messageLength && content.getInt((int) start - Integer.BYTES) == messageLength) {
                return Arrays.copyOfRange(bytes, (int) start, bytes.length);
            }
        }
        return null;
    }

    /** Returns a salvaged reference to the external body of a corrupt message, or null if it has none. */
    public ExternalBody salvageBody(QueueEntryChunk chunk, int index) {
        StoredBody body;
        if (find(chunk, index) && current().isIntact()) {
            body = externalBody() == null ? null : bodies.find(externalBody().id());
        } else {
            body = bodies.findByMessage(chunk.number(index));
        }
        return body == null ? null : new ExternalBody(body.id(), body.length(), MessageChecksum.NONE, true);
    }

    /**
     * Returns the bytes from the start of an entry's record: this many, and at least what a record of only that message
     * has.
     */
    public byte[] rawRecord(QueueEntryChunk chunk, int index, int recordLength) {
        // The length of an entry includes an external body.
        int messageLength = bodies.findByMessage(chunk.number(index)) == null ? chunk.length(index) : 0;
        return journal.readUnchecked(
                chunk.position(index), Math.max(recordLength, messageLength + USUAL_RECORD_OVERHEAD));
    }

    StoredMessage current() {
        return new StoredMessage(buffer, offset, length, checksum);
    }

    /** Points at a copy instead of the message that was read. */
    void pointAt(StoredMessage message) {
        if (buffer != message.buffer()) {
            // Skipping a redundant store avoids the GC write barrier.
            buffer = message.buffer();
        }
        offset = message.offset();
        length = message.length();
        checksum = message.checksum();
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** The reference to the message's body if that is stored apart, otherwise null. */
    public ExternalBody externalBody() {
        return ExternalBody.of(buffer, offset, length);
    }

    /** Starts reading the external body. */
    public FrameTail readBody() {
        return bodies.read(externalBody());
    }

    /** The checksum to send with the message. */
    public int checksum() {
        ExternalBody body = externalBody();
        return body == null ? current().checksumToKeep() : body.checksumWith(body.prefix(buffer, offset, length));
    }

    /** Whether the message survives a restart. */
    public boolean isPersistent() {
        return isPersistent;
    }
}
