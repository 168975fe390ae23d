package io.epona.server.monitor;

import io.epona.protocol.report.SiteRow;
import java.util.List;

/** Finds the problems of site replication, at either site. */
public final class SiteHealthFindings {
    /** The lag above which a standby is reported, as in the alert {@code EponaSiteLag}. */
    private static final long MAX_LAG_MS = 30_000;

    private SiteHealthFindings() {}

    /** Reports a site's problem, or else a high lag. There is at most one finding, since a problem explains the lag. */
    public static List<HealthFinding> in(SiteRow site) {
        if (!site.problem().isEmpty()) {
            return List.of(new HealthFinding(
                    "site replication",
                    "has a problem, " + site.problemMessage(),
                    "run epona site status at both sites",
                    FindingPhrases.sentence(site.problemMessage())));
        } else if (site.lagMs() > MAX_LAG_MS) {
            String remedy = "unless it is being seeded, check the network between the sites and the standby's disk";
            return List.of(new HealthFinding(
                    "standby",
                    "is behind: lagMs=" + site.lagMs() + " lagBytes=" + site.lagBytes(),
                    remedy,
                    "The standby is " + FindingPhrases.duration(site.lagMs()) + " and "
                            + FindingPhrases.size(site.lagBytes()) + " behind. " + FindingPhrases.sentence(remedy)));
        }
        return List.of();
    }
}
