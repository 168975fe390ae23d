package io.epona.tools.site;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.protocol.BranchXid;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.inspect.PagedMessageIndex;
import io.epona.tools.transfer.JournalExportSource;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state at the mark of a forced promotion, according to the log of either site. The broker's recovery reads the log
 * up to the mark.
 *
 * <p>A primary keeps the files for that, except beyond its lag limit and on a nearly full disk. Without them recovery
 * yields only a part of the state, to which {@link ChangesAfterMark} adds the messages that compaction has copied
 * since. Not thread-safe.
 */
final class StateAtMark implements Closeable {
    private final SiteLog log;
    private final JournalExportSource source = new JournalExportSource();
    private final OfflineMessageReader reader;
    private Map<Integer, MessageQueue> recovered = Map.of();
    private SiteMark mark = SiteMark.NONE;
    private long markPosition;

    /** The changes after the mark; null until the reading has reached the mark. */
    private ChangesAfterMark changes;

    StateAtMark(SiteLog log) {
        this.log = log;
        reader = log.newReader(source.bodies());
    }

    /** See {@link ChangesAfterMark#ChangesAfterMark} for the last two parameters. */
    void read(MarkId id, Set<BranchXid> knownInDoubt, BrokerState atEnd) throws IOException {
        changes = log.hasDropped(id) ? new ChangesAfterMark(this, knownInDoubt, atEnd) : null;
        log.read(view -> {
            SiteMark found =
                    view.type() == SiteMark.TYPE ? SiteMark.decode(view.buffer(), view.offset()) : SiteMark.NONE;
            if (found.sequence() == id.sequence()) {
                // A cluster node that crashes within a batch appends all of it again, so the changes start at the last
                // repetition.
                mark = found;
                markPosition = view.position();
                recovered = source.queuesByNumber();
                changes = new ChangesAfterMark(this, knownInDoubt, atEnd);
            } else if (changes != null) {
                changes.onRecord(view);
            } else if (view.type() != EffectType.DUPLICATE_IDS_ADDED.id()) {
                source.onRecord(view);
            }
        });
        if (changes == null) {
            throw log.failure("the journal ends before the mark, or is damaged there", " mark=" + id.sequence());
        } else if (hasMark() && id.incarnation() != PromotionMark.ANY_INCARNATION && !id.equals(mark.id())) {
            throw log.failure("the sites' logs already differ at the mark", " mark=" + id.sequence());
        }
    }

    /** Whether the log still has the mark. If not, this is the state at the start of the log, which is later. */
    boolean hasMark() {
        return markPosition != 0;
    }

    /** Whether all segments still exist that the log had at the mark. */
    boolean isComplete() {
        return hasMark() && log.startPosition() <= state().logStart().position() && !log.hasUnrecordedDropAfter(mark);
    }

    SiteMark mark() {
        return mark;
    }

    long markPosition() {
        return markPosition;
    }

    BrokerState state() {
        return source.state();
    }

    ChangesAfterMark changes() {
        return changes;
    }

    boolean wasRecovered(int queue, long number) {
        return holds(recovered.get(queue), number);
    }

    boolean contains(int queue, long number) {
        return wasRecovered(queue, number) || holds(inferred(queue), number);
    }

    private MessageQueue inferred(int queue) {
        PagedMessageIndex index = changes.inferred().get(queue);
        return index == null ? null : index.asQueue();
    }

    /** @param queue null for an empty one */
    static boolean holds(MessageQueue queue, long number) {
        return queue != null && queue.recovery().contains(number);
    }

    Stream<Integer> queueNumbers() {
        return Stream.concat(recovered.keySet().stream(), changes.inferred().keySet().stream());
    }

    /** A queue's recovered and inferred parts, which together have its messages at the mark. */
    Stream<MessageQueue> parts(int queue) {
        return Stream.of(recovered.get(queue), inferred(queue)).filter(Objects::nonNull);
    }

    /**
     * Reads a message, but not its external body, which may have been deleted. Returns empty if its record is damaged.
     */
    Optional<ExportedMessage> head(long number, long position) throws IOException {
        return Optional.ofNullable(reader.head(number, position)).filter(head -> !head.isDamaged());
    }

    @Override
    public void close() throws IOException {
        try (source) {
            reader.close();
        }
    }
}
