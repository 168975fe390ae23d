package io.epona.broker.storage.site;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.SiteMarkedDecoder;
import io.epona.broker.effects.SiteStateSetDecoder;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.journal.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The journaled state of a site. It writes straight to the journal, since a standby runs no core. Confined to the journal's owner.
 */
public final class SiteStore implements JournaledState {
    /** The first effects version with sites. */
    public static final int SINCE_VERSION = EffectType.SITE_MARKED.sinceVersion();

    private final MarkIndex marks = new MarkIndex();
    private SiteState state = SiteState.NONE;
    private long recordedAt;
    private Runnable markWriter = () -> {};
    private long pinnedPosition = Long.MAX_VALUE;

    /** Whether records of this type are shipped. The others describe one site, or one node's files. */
    public static boolean isShipped(int type) {
        return type != SiteState.TYPE && type != ExpectedJournalStart.TYPE && type != EffectType.BATCH_AGREED.id();
    }

    /** The state that was appended last, which may not be durable yet. */
    public SiteState state() {
        return state;
    }

    public MarkIndex marks() {
        return marks;
    }

    public SiteMark lastMark() {
        return marks.last().mark();
    }

    /** Whether the site was promoted by force, and has written no mark since. A formerly fenced site has marks after the common one. */
    public boolean isNewlyForced() {
        SiteEpoch.ForcedPromotion forced = state.epoch().forced();
        return forced.timeMs() != 0
                && (lastMark().id().equals(forced.mark())
                        || state.epoch().startedMs() == forced.timeMs()
                                && lastMark().timeMs() < forced.timeMs());
    }

    /** From where compaction must keep the log for the standby; {@link Long#MAX_VALUE} for nowhere. */
    public long pinnedPosition() {
        return pinnedPosition;
    }

    /** Sets what appends a mark before compaction drops the last one. */
    public void setMarkWriter(Runnable writer) {
        markWriter = writer;
    }

    public void pin(long position) {
        pinnedPosition = position;
    }

    /** During recovery: a standby's log must end at a mark, because it resumes there, and a loss report starts there. */
    public boolean joinsNextGroup(int type) {
        return state.role() == SiteRole.STANDBY && isShipped(type) && type != SiteMark.TYPE;
    }

    /** Appends the next state, and returns its position. No group may be open. */
    public long append(SiteState next, Journal journal) {
        if (!state.role().permits(next.role())) {
            throw new IllegalStateException("site role: from=" + state.role() + " to=" + next.role());
        }
        recordedAt = append(SiteState.TYPE, next.encode(), journal);
        state = next;
        return recordedAt;
    }

    /** Appends the next mark. No group may be open. */
    public void append(SiteMark mark, Journal journal) {
        marks.add(mark, append(SiteMark.TYPE, mark.encode(0), journal));
    }

    private static long append(int type, DirectBuffer effect, Journal journal) {
        MutableDirectBuffer record = journal.claim(type, SINCE_VERSION, effect.capacity());
        record.putBytes(journal.claimOffset(), effect, 0, effect.capacity());
        new MessageHeaderEncoder().wrap(record, journal.claimOffset()).version(SINCE_VERSION);
        return journal.commit(true);
    }

    public void restore(SiteStateSetDecoder effect, long position) {
        state = SiteState.of(effect);
        recordedAt = position;
    }

    /** @param position 0 in a checkpoint */
    public void restore(SiteMarkedDecoder effect, long position) {
        marks.add(SiteMark.of(effect), position == 0 ? effect.position() : position);
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        if (state.role() != SiteRole.NONE) {
            steps.add(this::rewrite);
            for (MarkIndex.Entry entry : marks.snapshot()) {
                steps.add(effects ->
                        effects.encoded(EffectType.SITE_MARKED, entry.mark().encode(entry.position())));
            }
        }
        return steps;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (state.role() != SiteRole.NONE && recordedAt < position && budget.admits(this::rewrite)) {
            recordedAt = rewrite(effects);
        }
        // A log without marks would start their sequence again. A mark takes about as much room as the state.
        if (state.role() == SiteRole.PRIMARY && marks.last().position() < position && budget.admits(this::rewrite)) {
            markWriter.run();
        }
    }

    private long rewrite(JournalEffectWriter effects) {
        return effects.encoded(EffectType.SITE_STATE_SET, state.encode());
    }

    @Override
    public void forgetBefore(long position) {
        marks.forgetBefore(position);
    }
}
