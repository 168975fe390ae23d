package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.effects.SegmentsDroppedEncoder;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import org.agrona.MutableDirectBuffer;

/**
 * The position at which the log must start according to its own records, which distinguishes dropped segments from
 * missing ones. Each drop is preceded by a record that lies after everything dropped and is synced before a file is
 * deleted. Confined to the recovery thread.
 */
public final class ExpectedJournalStart {
    /** The type of that record. It contains a position, so it is valid only in the log it was written to. */
    public static final int TYPE = SegmentsDroppedEncoder.TEMPLATE_ID;

    /** Effects version 6 records that segments were dropped, but not which. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    private static final int SINCE_VERSION = 7;

    private long position;

    /** Records that the segments before a position are about to be dropped, if the active effects version allows it. */
    public static void write(Journal journal, int activeVersion, long position) {
        if (activeVersion < SINCE_VERSION) {
            return;
        }
        int length = MessageHeaderEncoder.ENCODED_LENGTH + SegmentsDroppedEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = journal.claim(TYPE, SINCE_VERSION, length);
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        new SegmentsDroppedEncoder()
                .wrapAndApplyHeader(buffer, journal.claimOffset(), header)
                .position(position);
        header.version(SINCE_VERSION);
        journal.commit(true);
    }

    /** The position in a record of this {@link #TYPE}. */
    private static long read(JournalRecordView view) {
        return new SegmentsDroppedDecoder()
                .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder())
                .position();
    }

    /** Called with every record that recovery reads. */
    public void onRecord(JournalRecordView view) {
        if (view.type() == TYPE) {
            position = read(view);
        } else if (view.type() == NumbersGivenDecoder.TEMPLATE_ID && view.version() < SINCE_VERSION) {
            position = UNKNOWN;
        }
    }

    /** A complete log starts at or before this position, or {@link #UNKNOWN}. Valid once the whole log has been read. */
    public long position() {
        return position;
    }
}
