package io.epona.broker.storage.site;

import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ShardCutSetDecoder;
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
 * The journaled state of a site. It writes straight to the journal, since a standby runs no core. Confined to the
 * journal's owner.
 */
public final class SiteStore implements JournaledState {
    /**
     * The first effects version with sites. A site's own records have the lowest version that holds their fields, since
     * a standby activates nothing by itself, and a node takes the highest version in its journal for the active one.
     */
    public static final int SINCE_VERSION = EffectType.SITE_STATE_SET.sinceVersion();

    /** The first version with the seal of a shard's shutdown, and the limit of what a primary has shipped. */
    private static final int LOG_ENDS_VERSION = 22;

    private final MarkIndex marks = new MarkIndex();
    private final LogSpool spool = new LogSpool();
    private SiteState state = SiteState.NONE;
    private long recordedAt;
    private Runnable markWriter = () -> {};
    private CutState cutState = CutState.NONE;
    private long cutRecordedAt;
    private long pinnedPosition = Long.MAX_VALUE;

    /** Whether records of this type are shipped. The others describe one site, or one node's files. */
    public static boolean isShipped(int type) {
        return type != SiteState.TYPE
                && type != CutState.TYPE
                && type != LogSpool.TYPE
                && type != ExpectedJournalStart.TYPE
                && type != EffectType.BATCH_AGREED.id();
    }

    /** The state that was appended last, which may not be durable yet. */
    public SiteState state() {
        return state;
    }

    public SiteRole role() {
        return state.role();
    }

    public SiteEpoch epoch() {
        return state.epoch();
    }

    public MarkIndex marks() {
        return marks;
    }

    public SiteMark lastMark() {
        return marks.last().mark();
    }

    /**
     * Whether the site was promoted by force, and has written no mark since. For a formerly fenced site, that counts
     * from its own last mark, which lies after the last mark that both sites had.
     */
    public boolean isNewlyForced() {
        SiteEpoch.ForcedPromotion forced = state.epoch().forced();
        return forced.timeMs() != 0
                && (lastMark().id().equals(forced.mark())
                        || state.epoch().startedMs() == forced.timeMs()
                                && lastMark().sequence() == state.restorableSequence());
    }

    public LogSpool spool() {
        return spool;
    }

    /** The last mark that the site has applied or spooled. */
    public MarkId storedMark() {
        return spool.isEmpty() ? lastMark().id() : spool.last();
    }

    /** The cut state that was appended last, which may not be durable yet. */
    public CutState cutState() {
        return cutState;
    }

    /** Whether the last mark is the seal of a shard's graceful shutdown. */
    public boolean endsAtSeal() {
        return cutState.seal().exists()
                && cutState.seal().sequence() == lastMark().sequence();
    }

    /**
     * The position from which compaction must keep the log for the standby; {@link Long#MAX_VALUE} if it need keep
     * nothing.
     */
    public long pinnedPosition() {
        return pinnedPosition;
    }

    /**
     * The position from which a follower must keep the log for the standby, or {@link Long#MAX_VALUE}. A follower knows
     * the leader's pin only from the marks, so the result may lie before the standby's mark.
     *
     * @param logStart the start of the log. A last mark before it is stale, because the leader runs without site
     *     settings
     */
    public long acknowledgedPosition(long logStart) {
        long sequence = lastMark().acknowledgedSequence();
        boolean hasServed = state.role() == SiteRole.PRIMARY || state.role() == SiteRole.FENCED;
        return hasServed && sequence != 0 && marks.last().position() >= logStart
                ? marks.floor(sequence).position()
                : Long.MAX_VALUE;
    }

    /** Sets what appends a mark before compaction drops the last one. */
    public void setMarkWriter(Runnable writer) {
        markWriter = writer;
    }

    /**
     * Appends a mark for a primary that runs without its site settings, so that the sequence does not fall behind the
     * standby's.
     *
     * @param nowMs the current time, which also serves as the id of this incarnation
     */
    public void continueMarks(long nowMs, Journal journal) {
        SiteMark last = lastMark();
        MarkId next = new MarkId(last.sequence() + 1, nowMs);
        append(new SiteMark(next, nowMs, last.droppedSequence(), 0, true, last.shard()), journal);
    }

    public void pin(long position) {
        pinnedPosition = position;
    }

    /**
     * Whether recovery must keep a record of this type only together with the records that follow it. A standby's log
     * must end at a mark, because replication resumes there, and a loss report starts there.
     */
    public boolean joinsNextGroup(int type) {
        return state.role() == SiteRole.STANDBY && isShipped(type) && type != SiteMark.TYPE;
    }

    /** Appends the next state, and returns its position. No group may be open. */
    public long append(SiteState next, Journal journal) {
        if (!state.role().permits(next.role())) {
            throw new IllegalStateException("site role: from=" + state.role() + " to=" + next.role());
        }
        recordedAt = append(SiteState.TYPE, next.encode(), journal);
        adopt(next);
        return recordedAt;
    }

    private void adopt(SiteState next) {
        state = next;
        if (next.role().isWritable()) {
            spool.removeThrough(Long.MAX_VALUE);
        }
        if (next.role() == SiteRole.NONE) {
            cutState = CutState.NONE;
        }
    }

    /** Appends the next cut state. No record group may be open. */
    public void append(CutState next, Journal journal) {
        int version = next.seal().exists() ? LOG_ENDS_VERSION : SINCE_VERSION;
        cutRecordedAt = append(CutState.TYPE, version, next.encode(), true, journal);
        cutState = next;
    }

    /** Appends any state to a journal that no broker has open. */
    public static void override(SiteState state, Journal journal) {
        append(SiteState.TYPE, state.encode(), journal);
    }

    /** Appends the next mark. No group may be open. */
    public void append(SiteMark mark, Journal journal) {
        int version = mark.shippedSequence() == 0 ? SINCE_VERSION : LOG_ENDS_VERSION;
        marks.add(mark, append(SiteMark.TYPE, version, mark.encode(0), true, journal));
    }

    private static long append(int type, DirectBuffer effect, Journal journal) {
        return append(type, SINCE_VERSION, effect, true, journal);
    }

    static long append(int type, int version, DirectBuffer effect, boolean endsGroup, Journal journal) {
        MutableDirectBuffer record = journal.claim(type, version, effect.capacity());
        record.putBytes(journal.claimOffset(), effect, 0, effect.capacity());
        new MessageHeaderEncoder().wrap(record, journal.claimOffset()).version(version);
        return journal.commit(endsGroup);
    }

    public void restore(SiteStateSetDecoder effect, long position) {
        adopt(SiteState.of(effect));
        recordedAt = position;
    }

    /** @param position 0 in a checkpoint */
    public void restore(SiteMarkedDecoder effect, long position) {
        marks.add(SiteMark.of(effect), position == 0 ? effect.position() : position);
        spool.removeThrough(lastMark().sequence());
    }

    /** @param position 0 in a checkpoint */
    public void restore(LogSpooledDecoder effect, long position) {
        spool.add(
                new MarkId(effect.sequence(), effect.runId()),
                effect.shard(),
                position == 0 ? effect.position() : position);
        spool.removeThrough(lastMark().sequence());
    }

    public void restore(ShardCutSetDecoder effect, long position) {
        cutState = CutState.of(effect);
        cutRecordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        if (state.role() != SiteRole.NONE) {
            steps.add(this::rewrite);
        }
        // A restored backup has marks without a role. Later ones must count on from them.
        for (MarkIndex.Entry entry : marks.snapshot()) {
            steps.add(effects ->
                    effects.encoded(EffectType.SITE_MARKED, entry.mark().encode(entry.position())));
        }
        if (!cutState.equals(CutState.NONE)) {
            steps.add(this::rewriteCut);
        }
        spool.snapshot().forEach(effect -> steps.add(effects -> effects.encoded(EffectType.LOG_SPOOLED, effect)));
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
        if (!cutState.equals(CutState.NONE) && cutRecordedAt < position && budget.admits(this::rewriteCut)) {
            cutRecordedAt = rewriteCut(effects);
        }
    }

    private long rewriteCut(JournalEffectWriter effects) {
        return effects.encoded(EffectType.SHARD_CUT_SET, cutState.encode());
    }

    private long rewrite(JournalEffectWriter effects) {
        return effects.encoded(EffectType.SITE_STATE_SET, state.encode());
    }

    @Override
    public void forgetBefore(long position) {
        marks.forgetBefore(position);
    }
}
