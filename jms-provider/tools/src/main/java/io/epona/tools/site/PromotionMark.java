package io.epona.tools.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import java.io.IOException;
import java.util.function.Consumer;

/** Finds the mark at which two sites have diverged, and rejects journals whose comparison would be wrong. */
final class PromotionMark {
    /** The incarnation id of a mark that is known only by its sequence. */
    static final long ANY_INCARNATION = 0;

    private PromotionMark() {}

    /**
     * @param newSite null if its journal is not available
     * @param sequence as the operator gives it, or 0
     * @param warnings learns of a given sequence that may be too high
     */
    static MarkId find(SiteLog oldSite, SiteLog newSite, long sequence, Consumer<String> warnings) throws IOException {
        SiteState state = oldSite.state();
        if (state.role() != SiteRole.PRIMARY && state.role() != SiteRole.FENCED) {
            throw oldSite.failure(
                    "this is not the journal of a former primary; after a reseed, that is in the subdirectory reseeded/TIME",
                    " role=" + state.role().label());
        } else if (state.role() == SiteRole.FENCED
                && !state.epoch().supersedes(oldSite.servedEpoch())
                && state.epoch().primarySiteId() == state.siteId()) {
            throw oldSite.failure(
                    "another deployment has replaced this site, so they have no common mark; its messages may exist"
                            + " nowhere else, save them with epona journal export",
                    "");
        } else if (newSite != null
                && (newSite.state().deploymentId() != state.deploymentId()
                        || newSite.state().siteId() == state.siteId()
                        || newSite.state().role() == SiteRole.SEEDING)) {
            throw newSite.failure("this is not the site that was promoted in place of the other", "");
        } else if (newSite != null
                && state.role() == SiteRole.PRIMARY
                && newSite.state().role() == SiteRole.PRIMARY
                && state.epoch().supersedes(newSite.state().epoch())) {
            throw oldSite.failure("this is the new primary; swap the two directories", "");
        }
        // A copy from before the promotion does not know the mark: the standby may have got further.
        boolean knowsMark = newSite != null && newSite.state().epoch().supersedes(oldSite.servedEpoch());
        MarkId mark = state.role() == SiteRole.FENCED
                ? recorded(oldSite, state.epoch())
                : knowsMark ? recorded(oldSite, newSite.state().epoch()) : given(oldSite, sequence);
        if (sequence != 0 && sequence != mark.sequence()) {
            throw oldSite.failure("the promotion was at another mark, omit --mark", " mark=" + mark.sequence());
        } else if (mark.sequence() > oldSite.lastMark().sequence()) {
            throw oldSite.failure(
                    "the journal ends before the mark; check the mark, and use the old primary's last directory, in a"
                            + " cluster the last leader's",
                    " mark=" + mark.sequence() + " lastMark="
                            + oldSite.lastMark().sequence());
        } else if (mark.incarnation() == ANY_INCARNATION) {
            checkRange(oldSite, newSite, mark.sequence(), warnings);
        } else if (newSite != null && !oldSite.isDamaged()) {
            requireReceived(oldSite, newSite.spooledAtPromotion(mark));
        }
        return mark;
    }

    private static void requireReceived(SiteLog oldSite, long received) throws IOException {
        long last = oldSite.lastMark().sequence();
        if (received > last) {
            throw oldSite.failure(
                    "this copy is stale, the new site has received later records; use the old primary's last directory,"
                            + " or, if that is lost, give --mark in place of --new-site for a partial report",
                    " lastMark=" + last + " receivedMark=" + received);
        }
    }

    private static MarkId recorded(SiteLog oldSite, SiteEpoch later) throws IOException {
        if (later.forced().equals(oldSite.servedEpoch().forced())) {
            throw oldSite.failure(
                    "no promotion was forced since this journal served, so there is no mark to compare with;"
                            + " save its messages with epona journal export",
                    "");
        }
        return later.forced().mark();
    }

    private static MarkId given(SiteLog oldSite, long sequence) throws IOException {
        if (sequence == 0) {
            throw oldSite.failure(
                    "this site has not met the new primary; give --mark with the forcedMark of epona site status there, or DIR=N for --other-shard",
                    "");
        } else if (sequence <= oldSite.state().epoch().forced().mark().sequence()) {
            throw oldSite.failure(
                    "this site has served since that promotion; name the former primary's directory",
                    " mark=" + sequence);
        }
        return new MarkId(sequence, ANY_INCARNATION);
    }

    private static void checkRange(SiteLog oldSite, SiteLog newSite, long sequence, Consumer<String> warnings)
            throws IOException {
        // A copy of the standby is better evidence than its acknowledgements, since it may run on an older snapshot.
        long reached = newSite == null
                ? oldSite.lastMark().acknowledgedSequence()
                : newSite.lastMark().sequence();
        long shipped = Math.max(reached, oldSite.lastMark().maxStandbySequence());
        if (sequence < reached) {
            throw oldSite.failure(
                    "the standby had got beyond this mark; give this shard's forcedMark, or --new-site",
                    " mark=" + sequence + " standbyMark=" + reached);
        } else if (sequence > shipped) {
            throw oldSite.failure(
                    "the standby was never sent this mark; give this shard's forcedMark, or --new-site",
                    " mark=" + sequence + " shippedMark=" + shipped);
        } else if (sequence > reached) {
            warnings.accept(oldSite.describe(
                    "the old site cannot prove that the standby has got this mark, and the report lacks messages if it"
                            + " has not; compare it with this shard's forcedMark, or give --new-site",
                    " mark=" + sequence + " standbyMark=" + reached + " shippedMark=" + shipped));
        }
    }
}
