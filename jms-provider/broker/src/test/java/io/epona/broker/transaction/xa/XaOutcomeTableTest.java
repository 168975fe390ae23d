package io.epona.broker.transaction.xa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.effects.BranchOutcome;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class XaOutcomeTableTest {
    private static final int LIMIT = 3;
    private static final long RETENTION_MS = 100;

    private final XaOutcomeTable outcomes = new XaOutcomeTable(LIMIT, RETENTION_MS);

    @BeforeEach
    void finishRecovery() {
        outcomes.finishRecovery(0);
    }

    private static BranchXid xid(int number) {
        return BranchXid.of(1, new byte[] {(byte) number}, new byte[0]);
    }

    private void put(int number, long completedMs) {
        outcomes.put(xid(number), BranchOutcome.COMMITTED, completedMs, 0, number);
    }

    private List<BranchXid> known(int count) {
        List<BranchXid> known = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            if (outcomes.find(xid(i)) != null) {
                known.add(xid(i));
            }
        }
        return known;
    }

    @Test
    void shouldEvictTheOldestBeyondTheLimit() {
        for (int i = 1; i <= LIMIT; i++) {
            put(i, i);
        }
        assertEquals(List.of(xid(1), xid(2), xid(3)), known(4));

        put(4, 4);

        assertEquals(List.of(xid(2), xid(3), xid(4)), known(4));
        assertEquals(LIMIT, outcomes.recorded().size());
    }

    @Test
    void shouldExpireOldOutcomes() {
        put(1, 1);
        put(2, RETENTION_MS);
        assertNotNull(outcomes.find(xid(1)));

        put(3, 1 + RETENTION_MS);

        assertEquals(List.of(xid(2), xid(3)), known(3));
    }

    @Test
    void shouldKeepHeuristicOutcomesUntilRemoved() {
        outcomes.put(xid(1), BranchOutcome.HEURISTICALLY_COMMITTED, 1, 0, 1);
        for (int i = 2; i <= 2 + LIMIT; i++) {
            put(i, i * RETENTION_MS);
        }
        assertNotNull(outcomes.find(xid(1)));

        outcomes.remove(xid(1));

        assertNull(outcomes.find(xid(1)));
        assertEquals(0, outcomes.heuristic().size());
    }

    @Test
    void shouldEvictTheOldestEvenIfJournaledLast() {
        XaOutcomeTable recovered = new XaOutcomeTable(LIMIT, RETENTION_MS);
        for (int i = 2 * LIMIT; i > 0; i--) {
            recovered.put(xid(i), BranchOutcome.COMMITTED, i, 0, 100 - i);
        }

        recovered.finishRecovery(2 * LIMIT);

        assertNull(recovered.find(xid(LIMIT)));
        assertNotNull(recovered.find(xid(LIMIT + 1)));
        assertEquals(LIMIT, recovered.recorded().size());
    }

    @Test
    void shouldRewriteOutcomesRecordedBeforeAPosition() {
        for (int i = 1; i <= LIMIT; i++) {
            put(i, i);
        }
        outcomes.onRewritten(outcomes.firstBefore(3, 3), 10);
        assertEquals(xid(2), outcomes.firstBefore(3, 3).xid());

        outcomes.onRewritten(outcomes.firstBefore(3, 3), 11);

        assertNull(outcomes.firstBefore(3, 3));
        assertEquals(xid(3), outcomes.firstBefore(4, 3).xid());
    }
}
