package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.storage.site.SiteMark;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.testing.Seeds;
import io.epona.testing.driver.RestartKind;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster node that loses power within a batch appends all of it again, so its log repeats records and marks. */
class SitePartialBatchTest {
    private static final int MAX_ATTEMPTS = 200;

    private final SiteScenario scenario = new SiteScenario(Seeds.fixed(1), SiteSettings.DEFAULT, true);
    private final SimulatedSites sites = scenario.sites;

    @BeforeEach
    void bootstrapStandby() {
        sites.second.start();
        sites.catchUp(sites.first);
    }

    @Test
    void shouldFollowALogThatRepeatsMarks() {
        sites.setPartitioned(true);
        failOverUntilMarksRepeat();

        sites.setPartitioned(false);
        sites.catchUp(sites.first);

        assertFalse(repeatsMarks(sites.second));
        scenario.assertSwitchesOver(sites.first);
    }

    @Test
    void shouldBootstrapFromALogThatRepeatsMarks() {
        sites.second.empty();
        failOverUntilMarksRepeat();

        sites.second.start();

        scenario.assertSwitchesOver(sites.first);
        scenario.write(8);
        scenario.assertSwitchesOver(sites.second);
    }

    private void failOverUntilMarksRepeat() {
        for (int i = 0; !repeatsMarks(sites.first); i++) {
            assertTrue(i < MAX_ATTEMPTS, "no batch was torn");
            scenario.store(1);
            sites.first.stop(RestartKind.POWER_LOSS);
            sites.first.start();
            assertTrue(scenario.connect(sites.first));
        }
    }

    private static boolean repeatsMarks(SimulatedSite site) {
        Journal journal = site.journal();
        JournalCursor cursor = journal.cursor(journal.oldestPosition(), journal.appendPosition());
        JournalRecordView record = new JournalRecordView();
        Set<SiteMark> seen = new HashSet<>();
        while (cursor.next(record)) {
            if (record.type() == SiteMark.TYPE && !seen.add(SiteMark.decode(record.buffer(), record.offset()))) {
                return true;
            }
        }
        return false;
    }
}
