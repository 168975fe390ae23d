package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Knows what each site's journal may contain, and what the primary's did at each mark. A transaction whose outcome is
 * open leaves two possibilities.
 */
final class SiteLedger {
    private final Map<MarkId, Set<Contents>> atMarks = new HashMap<>();

    /** Empty for a site that follows. */
    private final Map<SimulatedSite, Set<Contents>> atSites = new HashMap<>();

    /** The sequence of each site's last mark before its current step, which may write several marks. */
    private final Map<SimulatedSite, Long> lastSequences = new HashMap<>();

    /**
     * A broker's state.
     *
     * @param messages the ids in each of the queues, which all transactions change alike
     * @param branches the prepared ones, whose consumed messages are still in the queues
     */
    record Contents(List<String> messages, Map<String, Work> branches) {
        static final Contents EMPTY = new Contents(List.of(), Map.of());

        List<String> deliverable() {
            List<String> unlocked = new ArrayList<>(messages);
            branches.values().forEach(work -> unlocked.removeAll(work.consumed()));
            return unlocked;
        }

        Contents commit(Work work) {
            List<String> next = new ArrayList<>(messages);
            next.removeAll(work.consumed());
            next.addAll(work.sent());
            return new Contents(next, branches);
        }

        Contents commit(String branch) {
            Map<String, Work> fewer = new TreeMap<>(branches);
            return new Contents(commit(fewer.remove(branch)).messages(), fewer);
        }

        Contents prepare(String branch, Work work) {
            Map<String, Work> more = new TreeMap<>(branches);
            more.put(branch, work);
            return new Contents(messages, more);
        }
    }

    record Work(List<String> consumed, List<String> sent) {}

    SiteLedger(SimulatedSites sites) {
        sites.all().forEach(site -> site.observe(() -> observe(site)));
        set(sites.first, Set.of(Contents.EMPTY));
    }

    private void observe(SimulatedSite site) {
        SiteStatus status = site.status();
        MarkId mark = status.mark();
        if (status.role() == SiteRole.SEEDING || status.role() == SiteRole.STANDBY) {
            set(site, Set.of());
        } else if (status.role() == SiteRole.PRIMARY) {
            if (at(site).isEmpty()) {
                assertTrue(atMarks.containsKey(mark), () -> "no primary has written the mark: " + status);
                set(site, atMarks.get(mark));
            }
            atMarks.putIfAbsent(mark, at(site));
            LongStream.range(lastSequences.getOrDefault(site, 0L) + 1, mark.sequence())
                    .forEach(earlier -> atMarks.putIfAbsent(new MarkId(earlier, mark.incarnation()), at(site)));
        }
        lastSequences.put(site, mark.sequence());
    }

    Set<Contents> at(SimulatedSite site) {
        return atSites.getOrDefault(site, Set.of());
    }

    void set(SimulatedSite site, Set<Contents> possible) {
        atSites.put(site, possible);
    }
}
