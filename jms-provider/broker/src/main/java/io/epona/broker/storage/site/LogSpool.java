package io.epona.broker.storage.site;

import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.LogSpooledEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * The shipped records that a shard's standby has stored, but may not apply yet. Those up to each mark are one group of
 * opaque records in its own journal, so a cluster replicates them. Confined to the journal's owner.
 */
public final class LogSpool {
    /** The record type. */
    public static final int TYPE = LogSpooledEncoder.TEMPLATE_ID;

    private static final int MAX_FRAGMENT_LENGTH = 64 * 1024;
    private static final int FRAGMENTS_PER_SEGMENT = 16;
    private static final int INDEX_SPACING = 16 * 1024;

    /**
     * By sequence, the positions of some marks' first fragments. The first entry is not after the next mark to apply.
     */
    private final TreeMap<Long, Long> index = new TreeMap<>();

    private MarkId last = MarkId.NONE;
    private int shard = SiteMark.NO_SHARD;

    // The mark whose records are being read, or 0, with their cursor and the fragments that it has passed.
    private long readSequence;
    private JournalCursor cursor;
    private final List<byte[]> passed = new ArrayList<>();

    public boolean isEmpty() {
        return index.isEmpty();
    }

    /** The last spooled mark; {@link MarkId#NONE} if the spool is empty. */
    MarkId last() {
        return last;
    }

    /** The shard number in the spooled marks, or {@link SiteMark#NO_SHARD}. */
    public int shard() {
        return shard;
    }

    /** The position from which the journal must be kept for the spool; {@link Long#MAX_VALUE} if the spool is empty. */
    public long startPosition() {
        return isEmpty() ? Long.MAX_VALUE : index.firstEntry().getValue();
    }

    /** Appends the records up to the next mark, which is the last of them. */
    public void append(SiteMark mark, byte[] records, int start, int end, Journal journal) {
        int maxLength = Math.min(MAX_FRAGMENT_LENGTH, journal.segmentLength() / FRAGMENTS_PER_SEGMENT);
        for (int offset = start; offset < end; offset += maxLength) {
            int length = Math.min(maxLength, end - offset);
            DirectBuffer effect = encode(mark.id(), mark.shard(), 0, records, offset, length);
            long position = SiteStore.append(TYPE, SiteStore.SINCE_VERSION, effect, offset + length == end, journal);
            add(mark.id(), mark.shard(), position);
        }
    }

    private static DirectBuffer encode(MarkId mark, int shard, long position, byte[] records, int offset, int length) {
        NioBuffer buffer = NioBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH
                + LogSpooledEncoder.BLOCK_LENGTH
                + LogSpooledEncoder.recordsHeaderLength()
                + length);
        new LogSpooledEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sequence(mark.sequence())
                .runId(mark.incarnation())
                .position(position)
                .shard((byte) shard)
                .putRecords(records, offset, length);
        return buffer;
    }

    /** Indexes the first fragment of a new mark. Further fragments and repeated marks are ignored. */
    void add(MarkId mark, int markShard, long position) {
        if (mark.sequence() > last.sequence()) {
            last = mark;
            shard = Math.max(shard, markShard);
            if (isEmpty() || position - index.lastEntry().getValue() >= INDEX_SPACING) {
                index.put(mark.sequence(), position);
            }
        }
    }

    /**
     * Reads the spooled records from the previous mark up to the mark with this sequence, which the spool must have.
     *
     * @return false if a read is awaited, after which the same call continues. No fragment is passed on until then
     */
    public boolean read(long sequence, Journal journal, Consumer<byte[]> fragments) {
        JournalRecordView view = new JournalRecordView();
        LogSpooledDecoder effect = new LogSpooledDecoder();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (sequence != readSequence) {
            endRead();
            readSequence = sequence;
            cursor = journal.cursor(index.floorEntry(sequence).getValue(), journal.appendPosition());
        }
        while (cursor.fetch()) {
            if (!cursor.next(view)) {
                throw new IllegalStateException("spool lacks a mark: sequence=" + sequence);
            }
            if (view.type() == TYPE
                    && effect.wrapAndApplyHeader(view.buffer(), view.offset(), header)
                                    .sequence()
                            == sequence) {
                index.putIfAbsent(sequence, view.position());
                byte[] fragment = new byte[effect.recordsLength()];
                effect.getRecords(fragment, 0, fragment.length);
                passed.add(fragment);
                if (view.endsGroup()) {
                    passed.forEach(fragments);
                    endRead();
                    return true;
                }
            }
        }
        return false;
    }

    private void endRead() {
        readSequence = 0;
        cursor = null;
        passed.clear();
    }

    /** Forgets the records up to a mark. */
    void removeThrough(long sequence) {
        if (sequence >= last.sequence()) {
            endRead();
            index.clear();
            last = MarkId.NONE;
            shard = SiteMark.NO_SHARD;
        } else if (index.firstKey() <= sequence) {
            index.headMap(index.floorKey(sequence + 1)).clear();
        }
    }

    /** The entries that a checkpoint must repeat: the start, and the last mark. */
    List<DirectBuffer> snapshot() {
        if (isEmpty()) {
            return List.of();
        }
        return Stream.of(new MarkId(index.firstKey(), last.incarnation()), last)
                .map(mark -> encode(mark, shard, startPosition(), new byte[0], 0, 0))
                .toList();
    }
}
