package io.epona.broker.site;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds a primary's responses to its standby's fetches. A response has a chunk of the log, or the reason why the chunk
 * cannot be shipped, which is also reported to the {@link SiteDiagnosis}. Confined to the journal's owner.
 */
final class FetchResponder {
    private final LogShipper shipper;
    private final EffectsSchemaVersions versions;
    private final SiteDiagnosis diagnosis;
    private final Supplier<SiteStatus> status;

    private interface ChunkSource {
        Optional<LogChunk> read() throws SiteProblemException;
    }

    FetchResponder(
            LogShipper shipper, EffectsSchemaVersions versions, SiteDiagnosis diagnosis, Supplier<SiteStatus> status) {
        this.shipper = shipper;
        this.versions = versions;
        this.diagnosis = diagnosis;
        this.status = status;
    }

    SiteResponse respond(SiteRequest.Fetch fetch, SiteStatus standby, ShippedRecords buffer) {
        return ship(() -> {
            if (standby.effectsVersion() < versions.writable()) {
                SiteProblem problem = SiteProblem.ofVersions(versions.writable(), standby.effectsVersion());
                throw new SiteProblemException(problem.kind(), problem.detail());
            }
            return shipper.fetch(fetch, standby, buffer);
        });
    }

    SiteResponse respondAfter(LogChunk previous, ShippedRecords buffer) {
        return ship(() -> shipper.next(previous, buffer));
    }

    SiteResponse respondWithoutChunk() {
        return ship(Optional::empty);
    }

    private SiteResponse ship(ChunkSource source) {
        Optional<LogChunk> chunk = Optional.empty();
        SiteProblem refusal = SiteProblem.NONE;
        try {
            chunk = source.read();
        } catch (SiteProblemException e) {
            refusal = e.problem();
        }
        if (refusal.exists() || !shipper.isAwaitingRead()) {
            diagnosis.setStreamProblem(refusal);
        }
        return new SiteResponse(status.get(), chunk, refusal);
    }
}
