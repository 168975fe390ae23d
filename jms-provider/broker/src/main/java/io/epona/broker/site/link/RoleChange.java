package io.epona.broker.site.link;

import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import java.util.List;

/**
 * The result of a command that makes a site the primary.
 *
 * @param after the site's status once it serves, or at the timeout
 * @param preparedBranches after a forced promotion, the XIDs of the branches that are in doubt
 */
public record RoleChange(SiteStatus before, SiteStatus after, List<String> preparedBranches) {
    /** Whether the site accepts clients. If not, it still may later. */
    public boolean isComplete() {
        return after.phase() == SitePhase.SERVING;
    }
}
