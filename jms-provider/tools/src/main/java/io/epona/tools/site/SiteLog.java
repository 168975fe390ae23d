package io.epona.tools.site;

import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.site.LogSpool;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.offline.DamageTolerantJournal;
import io.epona.tools.transfer.DestinationUri;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A site's journal, opened read-only for several passes, with the findings of the first. Not thread-safe. */
final class SiteLog implements Closeable {
    private final Path directory;
    private final DamageTolerantJournal journal;
    private final IntactJournalGroupReader groups;
    private final Map<Integer, String> queueNames = new HashMap<>();

    /** By the mark of each forced promotion of this site, the last sequence that it had spooled. */
    private final Map<MarkId, Long> spooledAtPromotion = new HashMap<>();

    private long spooledSequence;
    private SiteState state = SiteState.NONE;
    private long expectedStart;
    private SiteEpoch servedEpoch = SiteEpoch.NONE;
    private long firstSequence;
    private long unrecordedDrop;
    private SiteMark lastMark = SiteMark.NONE;
    private long lastPosition;
    private boolean isDamaged;

    /** @param directory the directory of the segments */
    SiteLog(Path directory) throws IOException, JournalOpenException {
        this.directory = directory;
        journal = DamageTolerantJournal.open(directory, null);
        groups = new IntactJournalGroupReader(journal.inspection());
        isDamaged = !journal.damages().isEmpty();
    }

    /**
     * Reads the journal once for the site's state and marks. Later passes end at the same record, even if a running
     * broker appends more.
     */
    void survey() throws IOException {
        groups.read(() -> visitor(this::note, Long.MAX_VALUE));
        isDamaged |= startPosition() > expectedStart;
        if (state.role() == SiteRole.NONE) {
            throw failure("this is not the journal of a site", "");
        }
    }

    private void note(JournalRecordView view) {
        lastPosition = view.position();
        if (view.type() == SiteState.TYPE) {
            SiteState next = SiteState.decode(view.buffer(), view.offset());
            if (next.role() == SiteRole.PRIMARY) {
                SiteEpoch.ForcedPromotion forced = next.epoch().forced();
                if (state.role() == SiteRole.STANDBY
                        && !forced.equals(state.epoch().forced())) {
                    spooledAtPromotion.put(forced.mark(), spooledSequence);
                }
                spooledSequence = 0;
            }
            state = next;
            servedEpoch = state.role() == SiteRole.PRIMARY ? state.epoch() : servedEpoch;
        } else if (view.type() == SiteMark.TYPE) {
            SiteMark mark = SiteMark.decode(view.buffer(), view.offset());
            firstSequence = firstSequence == 0 ? mark.sequence() : firstSequence;
            unrecordedDrop = expectedStart == 0 ? mark.droppedSequence() : unrecordedDrop;
            lastMark = mark.sequence() > lastMark.sequence() ? mark : lastMark;
        } else if (view.type() == LogSpool.TYPE) {
            spooledSequence = new LogSpooledDecoder()
                    .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder())
                    .sequence();
        } else if (view.type() == ExpectedJournalStart.TYPE) {
            expectedStart = new SegmentsDroppedDecoder()
                    .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder())
                    .position();
        } else if (view.type() == DestinationCreatedDecoder.TEMPLATE_ID) {
            DestinationCreatedDecoder effect = new DestinationCreatedDecoder()
                    .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
            if (effect.kind() == Kind.QUEUE) {
                queueNames.put((int) effect.destination(), effect.name());
            }
        }
    }

    void read(Consumer<JournalRecordView> records) throws IOException {
        long start = startPosition();
        groups.read(() -> visitor(records, lastPosition));
        if (startPosition() != start) {
            throw changed();
        }
    }

    private JournalVisitor visitor(Consumer<JournalRecordView> records, long limit) {
        return new JournalVisitor() {
            @Override
            public void onRecord(JournalRecordView view) {
                if (view.position() <= limit) {
                    records.accept(view);
                }
            }

            @Override
            public void onDamage(JournalDamagedRange damage) {
                isDamaged = true;
            }
        };
    }

    OfflineMessageReader newReader(ExternalBodyStore bodies) {
        return new OfflineMessageReader(
                journal.directory(), journal.inspection().segments(), bodies);
    }

    IOException changed() {
        return failure("a running broker has compacted the journal meanwhile, run the command again", "");
    }

    /** @param values empty, or key=value pairs that each follow a space */
    IOException failure(String problem, String values) {
        return new IOException(describe(problem, values));
    }

    String describe(String problem, String values) {
        return problem + ":" + values + " directory=" + directory;
    }

    SiteState state() {
        return state;
    }

    /** The last epoch in which this site was the primary. */
    SiteEpoch servedEpoch() {
        return servedEpoch;
    }

    boolean hasDropped(MarkId mark) {
        return mark.sequence() < firstSequence;
    }

    /**
     * Whether a repaired journal may lack segments that the state at a mark needs. A repair keeps neither positions nor
     * the records of dropped segments, so only later marks reveal that.
     */
    boolean hasUnrecordedDropAfter(SiteMark mark) {
        return startPosition() == 0 && firstSequence > 1 && unrecordedDrop > mark.droppedSequence();
    }

    SiteMark lastMark() {
        return lastMark;
    }

    /** The last mark that a shard had received when it was promoted at this one; 0 if the log does not tell. */
    long spooledAtPromotion(MarkId mark) {
        return spooledAtPromotion.getOrDefault(mark, 0L);
    }

    long startPosition() {
        return journal.inspection().segments().getFirst().basePosition();
    }

    /** The queue with this number, even if it has been deleted; empty for a subscription. */
    Optional<DestinationUri> queue(int number) {
        return Optional.ofNullable(queueNames.get(number)).map(DestinationUri::queue);
    }

    boolean isDamaged() {
        return isDamaged;
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }
}
