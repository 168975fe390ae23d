package io.epona.broker.site;

import java.util.Optional;

/**
 * The response to a {@link SiteRequest}. It may be lost or repeated.
 *
 * @param refusal why a fetch gets no chunk
 */
public record SiteResponse(SiteStatus status, Optional<LogChunk> chunk, SiteProblem refusal) {}
