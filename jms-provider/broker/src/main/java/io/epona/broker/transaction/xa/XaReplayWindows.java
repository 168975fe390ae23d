package io.epona.broker.transaction.xa;

import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.transaction.xa.XaBranch.XaBranchPart;
import java.util.Collection;

/**
 * An anti-replay window for each session: which of its parts are spent, because their branch was prepared, committed,
 * or rolled back by the broker. Event loop only.
 *
 * <p>Without it: 1. A one-phase commit succeeds, and its response is lost. 2. Other branches evict its outcome. 3. The
 * client resumes and replays the branch, which looks like one that a restart has lost. 4. It commits a second time.
 *
 * <p>A window is the highest spent part number, followed by one bit for each of the {@value #SIZE} before it. Older
 * parts count as spent. That value grows until the part numbers wrap, so it is stored as the sequence of an internal
 * producer, which is retained as long as the session's own. Part numbers are compared modulo 2^32.
 */
public final class XaReplayWindows {
    static final int SIZE = 31;

    private static final long BITS = (1L << SIZE) - 1;
    private static final long PART_MASK = 0xFFFF_FFFFL;
    /** A part that seems to be this far behind the highest, or further, is ahead of it. */
    private static final long HORIZON = 1L << 30;
    /** Derives the internal producer's id from the session's. */
    private static final long ID_MASK = 0x5841_5F50_4152_5453L;

    private final DuplicateSendDetector duplicateDetector;
    private final JournalEffectWriter effects;

    public XaReplayWindows(DuplicateSendDetector duplicateDetector, JournalEffectWriter effects) {
        this.duplicateDetector = duplicateDetector;
        this.effects = effects;
    }

    boolean isSpent(XaBranchPart part) {
        return contains(
                duplicateDetector.lastSequence(part.producerId() ^ ID_MASK), Integer.toUnsignedLong(part.number()));
    }

    /** Journals that a branch's parts are spent, within the record group of the effect that is the reason. */
    void spend(XaBranch branch) {
        spend(branch.startedParts());
    }

    /** As {@link #spend(XaBranch)}, for parts that may have no branch. */
    void spend(Collection<XaBranchPart> parts) {
        effects.requireGroup();
        parts.forEach(this::spend);
    }

    private void spend(XaBranchPart part) {
        long id = part.producerId() ^ ID_MASK;
        long former = duplicateDetector.lastSequence(id);
        long window = with(former, Integer.toUnsignedLong(part.number()));
        if (window < former) {
            // The part numbers have wrapped, and a producer's sequence cannot decrease.
            forget(part.producerId());
        }
        effects.producerAdvanced(id, window);
        duplicateDetector.advance(id, window, effects.lastPosition());
    }

    static boolean contains(long window, long part) {
        long behind = -ahead(window, part);
        return window != 0 && behind >= 0 && (behind == 0 || behind > SIZE || (window & bit(behind)) != 0);
    }

    static long with(long window, long part) {
        long ahead = ahead(window, part);
        if (ahead <= 0) {
            return ahead == 0 ? window : window | bit(-ahead);
        }
        long earlier = ahead > SIZE ? 0 : (window << ahead | bit(ahead)) & BITS;
        return part << SIZE | earlier;
    }

    /** How far a part is ahead of the highest spent one; negative if it is behind. */
    private static long ahead(long window, long part) {
        long behind = ((window >>> SIZE) - part) & PART_MASK;
        return window != 0 && behind < HORIZON ? -behind : -behind & PART_MASK;
    }

    /** The bit of the part that is this far behind the highest; none if it is outside the window. */
    private static long bit(long behind) {
        return behind > SIZE ? 0 : 1L << (behind - 1);
    }

    /** Keeps the window while its session is open. */
    void adopt(long producerId) {
        duplicateDetector.adopt(producerId ^ ID_MASK);
    }

    /** Starts the retention period. */
    void abandon(long producerId) {
        duplicateDetector.abandon(producerId ^ ID_MASK);
    }

    /** Discards a window, as for a session that will not resume. */
    void forget(long producerId) {
        if (duplicateDetector.forget(producerId ^ ID_MASK)) {
            effects.producerForgotten(producerId ^ ID_MASK);
        }
    }
}
