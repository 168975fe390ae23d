package io.epona.broker.site;

import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.job.BackgroundJobs;
import io.epona.logging.AsyncLogger;
import java.util.List;

/** Selects the one problem that a site reports, and logs its changes. Confined to the journal's owner. */
final class SiteDiagnosis {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteDiagnosis.class);

    private final SiteStore store;
    private final PartnerSite partner;
    private final StandbyProgress progress;
    private final ShardSite shard;
    private final SiteStartup startup;
    private final StandbyScrub scrub;
    private final BackgroundJobs jobs;
    private SiteConfiguration configuration = SiteConfiguration.UNKNOWN;

    /** The outcome of the last fetch, on either side. */
    private SiteProblem streamProblem = SiteProblem.NONE;

    /** The outcome of the last check of this node's ports and files. */
    private SiteProblem hostProblem = SiteProblem.NONE;

    private SiteProblem.Kind loggedKind = SiteProblem.Kind.NONE;

    SiteDiagnosis(
            SiteStore store,
            PartnerSite partner,
            StandbyProgress progress,
            ShardSite shard,
            SiteStartup startup,
            StandbyScrub scrub,
            BackgroundJobs jobs) {
        this.store = store;
        this.partner = partner;
        this.progress = progress;
        this.shard = shard;
        this.startup = startup;
        this.scrub = scrub;
        this.jobs = jobs;
    }

    void setConfiguration(SiteConfiguration current) {
        configuration = current;
    }

    SiteConfiguration configuration() {
        return configuration;
    }

    void setHostProblem(SiteProblem problem) {
        hostProblem = problem;
    }

    SiteProblem streamProblem() {
        return streamProblem;
    }

    void setStreamProblem(SiteProblem problem) {
        streamProblem = problem;
    }

    /** The first problem that would keep the standby from taking over. */
    SiteProblem problem(SitePhase phase) {
        SiteProblem problem = dataProblem(phase).or(store.role() == SiteRole.STANDBY ? hostProblem : SiteProblem.NONE);
        if (problem.exists() || configuration.equals(partner.status().configuration())) {
            return problem;
        }
        List<String> names = configuration.differences(partner.status().configuration());
        return names.isEmpty() ? problem : SiteProblem.Kind.SETTINGS_DIFFER.with("settings=" + String.join(",", names));
    }

    /** Like {@link #problem}, but ignores the configuration and this node's ports and files. */
    SiteProblem dataProblem(SitePhase phase) {
        if (phase == SitePhase.WAITING && store.role() == SiteRole.NONE) {
            SiteProblem link = partner.problem();
            return SiteProblem.Kind.NO_ROLE.with(
                    link.exists()
                            ? link.message()
                            : "otherRole=" + partner.status().role().label());
        } else if (phase == SitePhase.SERVING && store.role() == SiteRole.NONE) {
            String detail = "otherRole=" + partner.status().role().label();
            return partner.problem().or(partner.ownProblem()).or(SiteProblem.Kind.NO_STANDBY.with(detail));
        } else if (phase == SitePhase.WAITING && startup.awaitsPartnerRole()) {
            return SiteProblem.Kind.UNKNOWN_ROLE.with(partner.problem().detail());
        } else if (store.role() == SiteRole.FENCED || store.role().isWritable() && partner.is(SiteRole.FENCED)) {
            return SiteProblem.Kind.FENCED.with(
                    fencedAdvice() + " (epoch=" + store.epoch().number() + ")");
        } else if (shard.unfinishedChange(phase).exists()) {
            return shard.unfinishedChange(phase);
        } else if (partner.is(SiteRole.STANDBY) && partner.ownProblem().kind() == SiteProblem.Kind.NO_CUTS) {
            // The standby has spooled the log that may no longer be kept for it.
            return partner.ownProblem();
        } else if (store.role().isWritable()) {
            return progress.problem().or(partner.problem()).or(streamProblem).or(partner.ownProblem());
        }
        boolean hasPrimary = partner.is(SiteRole.PRIMARY) || phase == SitePhase.DEMOTED;
        return partner.problem()
                .or(hasPrimary ? streamProblem.or(shard.lackOfCuts()) : SiteProblem.Kind.NO_PRIMARY.with(""))
                .or(scrub.problem())
                .or(failingJobs());
    }

    private SiteProblem failingJobs() {
        String failures = jobs.failures();
        return failures.isEmpty() ? SiteProblem.NONE : SiteProblem.Kind.FAILING_JOB.with(failures);
    }

    /** The next step for the fenced site, which may have messages that exist nowhere else. */
    String fencedAdvice() {
        if (store.role() == SiteRole.FENCED && partner.is(SiteRole.SEEDING)) {
            return "there is no primary, and the other site has no data; force a promotion here";
        }
        // A fence by another deployment leaves the site's own epoch in place.
        return store.role() == SiteRole.FENCED
                        && store.epoch().primarySiteId() == store.state().siteId()
                ? "save its messages with epona journal export, and reseed it"
                : "take its loss report, and reseed it";
    }

    void logChange(SitePhase phase) {
        SiteProblem problem = problem(phase);
        if (problem.kind() != loggedKind && (problem.exists() ? partner.hasBeenAsked() : partner.hasResponded())) {
            loggedKind = problem.kind();
            if (problem.exists()) {
                LOGGER.warn("site replication has a problem, {}", problem.message());
            } else {
                LOGGER.info(
                        "site replication works: role={} epoch={}",
                        store.role().label(),
                        store.epoch().number());
            }
        }
    }
}
