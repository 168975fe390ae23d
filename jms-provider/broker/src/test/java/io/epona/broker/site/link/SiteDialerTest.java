package io.epona.broker.site.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.site.LogChunk;
import io.epona.broker.site.LogOffset;
import io.epona.broker.site.ShardSiteStatus;
import io.epona.broker.site.SiteConfiguration;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteDialerTest {
    @ParameterizedTest
    @CsvSource({
        "NONE,0",
        "NO_CUTS,0",
        "SETTINGS_DIFFER,0",
        "DAMAGED_JOURNAL,0",
        "CANNOT_LISTEN,0",
        "INVALID_FILE,0",
        "DAMAGED_STREAM,1000",
        "DISK_FULL,1000"
    })
    void shouldPauseALaggingStandbyOnlyIfItCannotStoreTheLog(SiteProblem.Kind problem, long pauseMs) {
        SiteStatus standby = new SiteStatus(
                SiteState.NONE.as(SiteRole.STANDBY, SiteEpoch.NONE),
                SitePhase.PASSIVE,
                MarkId.NONE,
                0,
                0,
                SiteStatus.Lag.NONE,
                0,
                new SiteProblem(problem, ""),
                ShardSiteStatus.NONE,
                SiteConfiguration.UNKNOWN,
                0);
        SiteRequest.Fetch fetch = new SiteRequest.Fetch(MarkId.NONE, LogOffset.NONE);
        LogChunk chunk = new LogChunk(fetch, LogOffset.NONE, 0, ByteBuffer.allocate(1), 0, true);
        SiteResponse response = new SiteResponse(SiteStatus.UNKNOWN, Optional.of(chunk), SiteProblem.NONE);

        assertEquals(
                pauseMs, SiteDialer.delayMs(new SiteRequest(standby, Optional.of(fetch)), response, standby, true));
    }
}
