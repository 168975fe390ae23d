package io.epona.cluster.membership;

import static io.epona.cluster.membership.ModelledNodes.list;
import static io.epona.cluster.membership.ModelledNodes.log;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.peer.MemberListReport.RaftState;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListRuleTest {
    private ModelledNodes nodes = new ModelledNodes(5);

    private void assertWaits(int node, String... parts) {
        for (String part : parts) {
            assertTrue(nodes.node(node).reason.contains(part), nodes.node(node).reason);
        }
    }

    @Test
    void shouldShrinkOnceAllThatStayAreUpWithTheNewList() {
        nodes.start(3, 0, 1);
        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "missing=2");

        nodes.start(3, 2);

        assertEquals(List.of(0, 1, 2), nodes.settle());
    }

    @Test
    void shouldWaitWhileARemovedNodeStillTakesPart() {
        nodes.start(3, 0, 1, 2);
        nodes.start(5, 4);

        assertEquals(List.of(4), nodes.settle());
        assertWaits(0, "running=node4:7670");
    }

    @Test
    void shouldReturnToTheRecordedListAloneBeforeAPledge() {
        nodes.start(3, 0, 1);
        nodes.settle();

        nodes.stop(1);
        nodes.start(5, 0);

        assertEquals(List.of(0), nodes.settle());
    }

    @Test
    void shouldNotGrowWhileAMemberThatStaysIsCutOff() {
        nodes.start(7, 0, 1, 2, 3, 5, 6);

        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "missing=4");
    }

    @Test
    void shouldGrowBeforeTheAppendedMembersAreUp() {
        nodes = new ModelledNodes(3);
        nodes.node(0).log = log(0, 200);
        nodes.start(5, 0, 1, 2);

        assertEquals(List.of(0, 1, 2), nodes.settle());
    }

    @Test
    void shouldRefuseToShrinkFromSevenToThree() {
        nodes = new ModelledNodes(7);
        nodes.start(3, 0, 1, 2);

        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "withData=3 needed=4");
    }

    @Test
    void shouldRefuseToGrowFromThreeToSeven() {
        nodes = new ModelledNodes(3);
        nodes.start(7, 0, 1, 2, 3, 4, 5, 6);

        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "withData=3 needed=4");
        assertNull(nodes.node(0).recorded.pledge());
    }

    @Test
    void shouldNotCountANodeThatHasLostItsLog() {
        nodes.node(2).state = RaftState.LOST;
        nodes.node(2).log = null;
        nodes.start(3, 0, 1, 2);

        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "withData=2 needed=3");
    }

    @Test
    void shouldCountCopiesOnlyIfAllMembersAreThere() {
        nodes.all().subList(0, 5).forEach(node -> node.state = RaftState.COPY);
        nodes.start(3, 0, 1, 2);
        assertEquals(List.of(), nodes.settle());

        nodes.start(7, 0, 1, 2, 3, 4);

        assertEquals(List.of(0, 1, 2, 3, 4), nodes.settle());
    }

    @Test
    void shouldAdmitNoQuorumOfLaggingNodes() {
        nodes.node(2).log = log(0, 200);
        nodes.start(3, 0, 1, 2);
        assertEquals(List.of(0, 2), nodes.settle());
        assertWaits(1, "lagging=0,1");

        nodes.node(0).log = log(2, 300);

        assertEquals(List.of(0, 1, 2), nodes.settle());
    }

    @Test
    void shouldCountRemovedNodesAsLaggingWhenTheirListReturns() {
        nodes.start(3, 0, 1, 2);
        nodes.settle();
        nodes.node(1).log = log(2, 200);
        nodes.node(2).log = log(2, 200);

        nodes.start(5, 0, 1, 2, 3, 4);

        assertEquals(List.of(1, 2, 3, 4), nodes.settle());
        assertWaits(0, "lagging=0,3,4");
    }

    @Test
    void shouldSkipEveryTermOfTheFormerList() {
        nodes.node(2).vote = 7;
        nodes.start(3, 0, 1, 2);

        nodes.settle();

        assertEquals(8, nodes.node(0).vote);
    }

    @Test
    void shouldWithdrawAPledgeOnlyWhenNoNodeCanHaveUsedIt() {
        nodes.start(3, 0, 1, 2);
        nodes.step(0);
        nodes.stop(2);
        nodes.start(5, 0);
        assertEquals(List.of(), nodes.settle());
        assertWaits(0, "missing=1,2");

        nodes.start(5, 1, 2);

        assertEquals(List.of(0, 1, 2), nodes.settle());
        assertEquals(RecordedMembers.first(list(5)), nodes.node(0).recorded);
    }

    @Test
    void shouldUndoAChangeThatOnlyOneNodeHasAdopted() {
        nodes.start(3, 0, 1, 2);
        List.of(0, 1, 2, 0).forEach(nodes::step);

        nodes.start(5, 0, 1, 2, 3, 4);

        assertEquals(List.of(0, 1, 2, 3, 4), nodes.settle());
        assertEquals(List.of(list(5), list(3), list(5)), nodes.node(1).recorded.history());
    }
}
