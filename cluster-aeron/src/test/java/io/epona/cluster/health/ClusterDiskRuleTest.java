package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogRoom;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterDiskRuleTest {
    private static final long MIB = 1 << 20;
    private static final long LOG_END = 10_000 * MIB;
    private static final NodeDiskBudget BUDGET = new NodeDiskBudget(4_096 * MIB, 64 << 20);

    private final NodeDisk leader = disk(0, Role.LEADER, 50_000, 0);
    private final NodeDisk follower = disk(1, Role.FOLLOWER, 50_000, 0);

    private static NodeDisk disk(int node, Role role, long usableMib, long usageMib) {
        return new NodeDisk(
                node,
                role,
                usableMib * MIB < BUDGET.reserve(),
                usableMib * MIB,
                usageMib * MIB,
                new RaftLogExtent(1, LOG_END - 32 * MIB, LOG_END));
    }

    private static ClusterDiskRule rule(NodeDisk... disks) {
        return new ClusterDiskRule(BUDGET, 3, List.of(disks));
    }

    private static SendAllowance allowance(ClusterDiskRule rule, NodeDisk... absent) {
        return SendAllowance.of(rule, List.of(absent), 1_000, node -> "host" + node);
    }

    @Test
    void shouldHaveTheThresholdsOfTheManual() {
        assertEquals(288 * MIB, BUDGET.reserve());
        assertEquals(304 * MIB, BUDGET.roomAgain());
        assertEquals(608 * MIB, BUDGET.minCapacity());
    }

    @Test
    void shouldKeepANodeThatMessagesHaveFilledAndRejectSends() {
        NodeDisk small = disk(2, Role.FOLLOWER, 287, 2_000);
        ClusterDiskRule rule = rule(leader, follower, small);

        assertFalse(rule.mustLeave(small));
        assertTrue(allowance(rule).shortageAt(0).contains("full=host2"));
        assertEquals((2_287 - 192) * MIB, allowance(rule).journalCapacity());
    }

    @Test
    void shouldSuspendANodeThatConsumingCannotHelpAndAcceptSends() {
        NodeDisk crowded = disk(2, Role.FOLLOWER, 100, 507);
        ClusterDiskRule rule = rule(leader, follower, crowded);

        assertTrue(rule.mustLeave(crowded));
        assertFalse(rule.mustLeave(disk(2, Role.FOLLOWER, 100, 508)));
        assertEquals("", allowance(rule).shortageAt(1_000));
    }

    @Test
    void shouldSuspendANodeBelowTheFloorEvenIfTheOthersAreFull() {
        NodeDisk exhausted = disk(2, Role.FOLLOWER, 15, 2_000);
        ClusterDiskRule rule = rule(disk(0, Role.LEADER, 100, 2_000), disk(1, Role.FOLLOWER, 100, 2_000), exhausted);

        assertTrue(rule.mustLeave(exhausted));
        assertFalse(rule.mustLeave(disk(2, Role.FOLLOWER, 16, 2_000)));
    }

    @Test
    void shouldNotSuspendANodeThatTheQuorumNeeds() {
        NodeDisk exhausted = disk(2, Role.FOLLOWER, 15, 100);

        assertFalse(rule(leader, exhausted).mustLeave(exhausted));
        assertFalse(rule(leader, disk(1, Role.LAGGING, 50_000, 0), exhausted).mustLeave(exhausted));
        assertFalse(rule(leader, disk(1, Role.FOLLOWER, 15, 100), exhausted).mustLeave(exhausted));
    }

    @Test
    void shouldRecallASuspendedNodeWhenAnotherFillsOrFails() {
        NodeDisk out = disk(2, Role.DISK_FULL, 100, 200);

        assertTrue(rule(leader, disk(1, Role.ELECTING, 50_000, 0), out).staysOut(out));
        assertFalse(rule(leader, disk(1, Role.FOLLOWER, 100, 2_000), out).staysOut(out));
        assertFalse(rule(leader, out).staysOut(out));
    }

    @Test
    void shouldRejectSendsWhileAFullNodeRestarts() {
        assertTrue(allowance(rule(leader, follower), disk(2, Role.FOLLOWER, 287, 2_000))
                .isFull());
        assertFalse(allowance(rule(leader, follower)).isFull());
    }

    @Test
    void shouldLimitWhatIsProposedOnOneReport() {
        SendAllowance allowance = allowance(rule(leader, follower, disk(2, Role.FOLLOWER, 308, 0)));

        assertEquals("", allowance.shortageAt(1_000 + 42 * MIB - 1));
        assertTrue(allowance.shortageAt(1_000 + 42 * MIB).contains("host2"));
        assertEquals(20 * MIB, allowance.journalRoom());
        assertTrue(allowance.permitsCopies(allowance.proposedLimit() - 16 * MIB - 1));
        assertFalse(allowance.permitsCopies(allowance.proposedLimit() - 16 * MIB));
    }

    @Test
    void shouldTakeSnapshotsForTheSmallestDiskAndPurgeForTheOwn() {
        RaftLogRoom room =
                rule(leader, follower, disk(2, Role.FOLLOWER, 600, 0)).logRoom(leader, () -> 0);

        assertEquals((600 + 32 - 576) * MIB, room.clusterLength());
        assertEquals((50_000 + 32 - 576) * MIB, room.ownLength());
        assertEquals(LOG_END, room.neededFrom());
        assertEquals(0, rule(leader, follower).logRoom(leader, () -> 0).neededFrom());
    }

    @Test
    void shouldSpareOnlyTheRoomThatTheSmallestNodesRaftLogLeaves() {
        NodeDisk small = disk(2, Role.FOLLOWER, 4_096 - 32 + 576 + 100, 0);

        assertEquals(100 * MIB, rule(leader, follower, small).spareRoom(() -> 0));
    }

    @Test
    void shouldSpareNoRoomThatAResyncNeedsForItsCopy() {
        NodeDisk empty = disk(2, Role.RESYNCING, 4_096 + 576 + 1_000, 0);
        SpareRoom room = new SpareRoom();

        room.update(rule(leader, follower, empty), leader, () -> 1_000 * MIB - 1);
        assertTrue(room.isLeft());
        room.update(rule(leader, follower, empty), leader, () -> 1_000 * MIB);
        assertFalse(room.isLeft());
    }

    @Test
    void shouldUseUpTheLastKnownRoomOfAnAbsentNode() {
        SpareRoom room = new SpareRoom();
        room.update(rule(leader, follower, disk(2, Role.FOLLOWER, 4_096 - 32 + 576 + 100, 0)), leader, () -> 0);

        room.update(rule(leader, follower), leaderAfter(100 * MIB - 1), () -> 0);
        assertTrue(room.isLeft());
        room.update(rule(leader, follower), leaderAfter(100 * MIB), () -> 0);
        assertFalse(room.isLeft());
    }

    @Test
    void shouldSpareNoRoomUntilEveryNodeHasReported() {
        SpareRoom room = new SpareRoom();

        room.update(rule(leader, follower), leader, () -> 0);

        assertFalse(room.isLeft());
    }

    private NodeDisk leaderAfter(long written) {
        return new NodeDisk(
                0, Role.LEADER, false, leader.usable(), 0, new RaftLogExtent(1, LOG_END, LOG_END + written));
    }

    @Test
    void shouldShortenTheLogOnlyIfThatLetsANodeResync() {
        NodeDisk out = disk(2, Role.DISK_FULL, 10, 990);
        ClusterDiskRule rule = rule(leader, follower, out);

        assertEquals(448 * MIB, rule.logRoom(leader, () -> 200 * MIB).ownLength());
        assertTrue(rule.hasRoomWithCopy(out, (200 + 448 + 48) * MIB));
        assertFalse(rule.hasRoomWithCopy(out, (200 + 448 + 49) * MIB));
        assertTrue(rule.logRoom(leader, () -> 697 * MIB).ownLength() > BUDGET.logLength());
    }
}
