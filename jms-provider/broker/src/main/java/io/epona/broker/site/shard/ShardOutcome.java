package io.epona.broker.site.shard;

import io.epona.broker.site.SiteStatus;
import java.util.List;

/**
 * What a command has done to one shard.
 *
 * @param before its status just before it became the primary
 * @param preparedBranches after a forced promotion, the XIDs of the branches that are in doubt
 */
public record ShardOutcome(SiteStatus before, SiteStatus after, List<String> preparedBranches) {}
