package io.epona.broker.site.shard;

import io.epona.broker.site.SiteStatus;
import java.util.List;

/**
 * The outcome of a command on one shard.
 *
 * @param before its status just before it became the primary
 * @param preparedBranches after a forced promotion, the XIDs of the branches that are in doubt
 */
public record ShardOutcome(SiteStatus before, SiteStatus after, List<String> preparedBranches) {}
