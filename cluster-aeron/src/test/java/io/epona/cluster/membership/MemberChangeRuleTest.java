package io.epona.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.progress.ReplicationStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions of the {@link MemberChangeRule} and of {@link MemberAdmission}. Each letter of a list is a machine. */
class MemberChangeRuleTest {
    private static final int VERSION = EffectsSchemaVersions.SUPPORTED;
    private static final long CLUSTER_ID = 7;
    private static final StorageReport STORAGE = new StorageReport(100, 100, 500, 500);

    private final Map<MemberEndpoints, MembershipReport> reports = new HashMap<>();
    private final Map<MemberEndpoints, ReplicationStatus> figures = new HashMap<>();
    private Membership current;

    private static MemberList list(String machines) {
        return new MemberList(
                machines.chars().mapToObj(MemberChangeRuleTest::address).toList());
    }

    private static MemberEndpoints address(int machine) {
        return new MemberEndpoints(Character.toString(machine), 7670);
    }

    /** The members are healthy, and the first leads. */
    private void begin(String members, String target) {
        current = Membership.configured(list(members)).withTarget(list(target), CLUSTER_ID);
        for (int node = 0; node < members.length(); node++) {
            report(members.charAt(node), node, node == 0 ? Role.LEADER : Role.FOLLOWER, RaftState.INTACT);
        }
    }

    /** All machines are in this version and have caught up, and the first leads. */
    private void enter(Membership next) {
        current = next;
        Map<Integer, Long> ages = new HashMap<>();
        for (MemberList list : List.of(next.members(), next.target())) {
            for (int node = 0; node < list.size(); node++) {
                char machine = list.address(node).host().charAt(0);
                report(machine, node, machine == 'a' ? Role.LEADER : Role.FOLLOWER, RaftState.INTACT);
                ages.put(next.id(node, address(machine)), ClusterView.MAX_LAG_MS);
            }
        }
        next.addresses()
                .forEach(each -> figures.put(each, new ReplicationStatus(new HashMap<>(ages), new HashMap<>(ages))));
    }

    private void beginWithLearners(String members, String target) {
        begin(members, members);
        enter(rule().begin(list(target), CLUSTER_ID));
    }

    private void report(char machine, int node, Role role, RaftState state) {
        reports.put(
                address(machine),
                new MembershipReport(node, current, role, state, VERSION, current.members(), STORAGE));
    }

    private void update(char machine, String configured, StorageReport storage) {
        reports.compute(
                address(machine),
                (_, old) -> new MembershipReport(
                        old.node(), current, old.role(), old.raftState(), VERSION, list(configured), storage));
    }

    private MemberChangeRule rule() {
        return new MemberChangeRule(
                current,
                reports.values().stream()
                        .filter(report -> report.role().isHealthy())
                        .map(MembershipReport::node)
                        .collect(Collectors.toSet()),
                VERSION);
    }

    private void assertWaits(String reason) {
        String found = assertInstanceOf(MemberChangeRule.Wait.class, rule().next(null, reports, figures))
                .reason();
        assertTrue(found.contains(reason), found);
    }

    private void assertStepsTo(String members) {
        assertEquals(
                new MemberChangeRule.Propose(current.withMembers(list(members))), rule().next(null, reports, figures));
    }

    private MemberAdmission admission(char machine, int node, RaftState state) {
        return MemberAdmission.of(current, node, address(machine), state, STORAGE.copyEnd(), reports);
    }

    @ParameterizedTest
    @CsvSource({
        "abc,c,abx,",
        "abc,b,abx,too few",
        "abc,-,axy,replaces one",
        "abc,-,acb,replaces one",
        "abc,-,abxde,replaces one",
        "abc,-,abcdefg,",
        "abc,c,abcde,too few",
        "abcde,de,abc,",
        "abcde,de,abcdx,",
        "abcde,c,abc,",
        "abcde,cd,abc,too few",
        "abcdefg,bc,abc,too few"
    })
    void shouldRejectExactlyTheUnsafeTargets(String members, String down, String target, String reason) {
        begin(members, members);
        down.chars().forEach(machine -> reports.remove(address(machine)));

        Optional<String> rejection = rule().rejection(list(target));

        assertTrue(reason == null ? rejection.isEmpty() : rejection.orElse("").contains(reason), rejection::toString);
    }

    @ParameterizedTest
    @CsvSource({"25,STARTING,24,true", "25,UNREACHABLE,0,false", "24,FOLLOWER,24,false"})
    void shouldRejectAChangeWhileANodeMayRunAnOlderRelease(int active, Role role, int supported, boolean isRejected) {
        List<ClusterView.Member> members = IntStream.range(0, 3)
                .mapToObj(node -> new ClusterView.Member(
                        node,
                        "",
                        node == 2 ? role : Role.FOLLOWER,
                        0,
                        0,
                        0,
                        node == 2 ? supported : VERSION,
                        active,
                        false,
                        "",
                        0,
                        Map.of(),
                        ""))
                .toList();

        Optional<String> rejection =
                MemberChangeRule.olderRelease(new ClusterView(0, CLUSTER_ID, members, null, Map.of()));

        assertEquals(
                isRejected ? Optional.of(true) : Optional.empty(), rejection.map(text -> text.contains("nodes=[2]")));
    }

    @Test
    void shouldAddANodeOnlyWhenAllNewOnesHaveTheirCopies() {
        begin("abc", "abcde");
        report('d', 3, Role.STARTING, RaftState.INTACT);
        assertWaits("does not respond");
        report('e', 4, Role.RESYNCING, RaftState.EMPTY);
        assertWaits("is copying");
        report('e', 4, Role.STARTING, RaftState.INTACT);
        assertStepsTo("abcd");
    }

    @Test
    void shouldReplaceAMemberOnlyByAnEmptyNodeOfThisRelease() {
        begin("abc", "abx");
        report('x', 2, Role.STARTING, RaftState.INTACT);
        assertWaits("has data");
        reports.put(
                address('x'),
                new MembershipReport(2, current, Role.STARTING, RaftState.EMPTY, VERSION - 1, list("abx"), STORAGE));
        assertWaits("older release");
        report('x', 2, Role.STARTING, RaftState.EMPTY);
        assertStepsTo("abx");
    }

    @Test
    void shouldNotGrowToSevenWhileThreeEmptiedNodesWouldStartAnotherCluster() {
        begin("abc", "abcdefg");
        for (int node = 3; node < 7; node++) {
            report((char) ('a' + node), node, Role.STARTING, RaftState.INTACT);
        }
        assertWaits("second cluster");
        update('b', "abcdefg", STORAGE);
        assertStepsTo("abcd");
    }

    @Test
    void shouldNotReplaceASecondMemberWhileTheFormerOnesCouldStartAnotherCluster() {
        begin("xbc", "xyc");
        report('y', 1, Role.STARTING, RaftState.EMPTY);
        update('b', "abc", STORAGE);
        update('c', "abc", STORAGE);
        assertWaits("node=2 configured=" + list("abc"));
        update('c', "xyc", STORAGE);
        assertStepsTo("xyc");
    }

    @Test
    void shouldNotAddANodeWhoseCopyAnyMemberCannotContinue() {
        begin("abc", "abcde");
        report('d', 3, Role.STARTING, RaftState.INTACT);
        report('e', 4, Role.STARTING, RaftState.INTACT);
        assertEquals(MemberAdmission.AWAIT_STEP, admission('d', 3, RaftState.INTACT));
        update('b', "abc", new StorageReport(0, 101, 500, 500));
        assertWaits("bringing its copy up to date");
        assertEquals(MemberAdmission.COPY_AGAIN, admission('d', 3, RaftState.INTACT));
        update('d', "abcde", new StorageReport(101, 0, 500, 500));
        assertStepsTo("abcd");
    }

    @Test
    void shouldAddTheNextNodeOnlyWhenTheLastHasCaughtUp() {
        begin("abcd", "abcde");
        report('d', 3, Role.ELECTING, RaftState.INTACT);
        report('e', 4, Role.STARTING, RaftState.INTACT);
        assertWaits("catching up: node=3");
        report('d', 3, Role.FOLLOWER, RaftState.INTACT);
        assertStepsTo("abcde");
    }

    @ParameterizedTest
    @CsvSource({"abc,abx,2", "abcd,abcdx,4"})
    void shouldWaitForDiskSpaceOnTheNewNode(String members, String target, int node) {
        begin(members, target);
        report('x', node, Role.STARTING, current.isGrowing() ? RaftState.INTACT : RaftState.EMPTY);
        update('x', target, new StorageReport(100, 0, 0, 499));
        assertWaits("too little disk space");
        update('x', target, STORAGE);
        assertStepsTo(target);
    }

    @Test
    void shouldNeitherStepNorLetARemovedNodeExitBeforeAQuorumHasTheVersion() {
        begin("abcde", "abc");
        current = current.withMembers(list("abcd"));
        report('a', 0, Role.LEADER, RaftState.INTACT);
        report('b', 1, Role.FOLLOWER, RaftState.INTACT);
        assertWaits("no quorum has confirmed");
        assertEquals(MemberAdmission.LINGER, admission('e', 4, RaftState.INTACT));
        report('d', 3, Role.FOLLOWER, RaftState.INTACT);
        assertStepsTo("abc");
        assertEquals(MemberAdmission.EXIT, admission('e', 4, RaftState.INTACT));
    }

    @Test
    void shouldLetAReplacementCopyOnlyWhenItsPredecessorHasNoQuorum() {
        begin("abc", "abx");
        assertEquals(MemberAdmission.AWAIT_STEP, admission('x', 2, RaftState.EMPTY));
        current = current.withMembers(list("abx"));
        report('a', 0, Role.LEADER, RaftState.INTACT);
        assertEquals(MemberAdmission.AWAIT_LEADER, admission('x', 2, RaftState.EMPTY));
        report('b', 1, Role.FOLLOWER, RaftState.INTACT);
        assertEquals(MemberAdmission.PROCEED, admission('x', 2, RaftState.EMPTY));
    }

    @ParameterizedTest
    @CsvSource({"abc,abx,2", "abc,abcdx,4", "abcd,abcdx,4"})
    void shouldWaitUntilALearnerFollowsAndReachesEveryMember(String members, String target, int node) {
        beginWithLearners(members, target);
        int id = current.id(node, address('x'));
        assertInstanceOf(MemberChangeRule.Propose.class, rule().next(null, reports, figures));

        figures.get(address('b')).echoAgesMs().remove(id);
        assertWaits("from=b:7670 to=x:7670");
        figures.get(address('a')).lagsMs().put(id, ClusterView.MAX_LAG_MS + 1);
        assertWaits("has not caught up");
        report('x', node, Role.RESYNCING, RaftState.EMPTY);
        assertWaits("is copying");
        assertEquals(MemberAdmission.PROCEED, admission('x', node, RaftState.EMPTY));
    }

    @Test
    void shouldLetASuccessorVoteOnlyWhenAQuorumOfTheOthersHasDroppedTheMember() {
        beginWithLearners("abc", "abx");
        assertEquals(new MemberChangeRule.Propose(current.withHandover()), rule().next(null, reports, figures));

        enter(Membership.parse(current.withHandover().text()));
        assertFalse(current.isVoter(2, address('c')) || current.isVoter(2, address('x')));
        assertEquals(MemberAdmission.AWAIT_STEP, admission('c', 2, RaftState.INTACT));
        assertEquals(list("abc"), rule().cancellation());
        assertStepsTo("abx");

        reports.remove(address('b'));
        assertWaits("no quorum has confirmed");
    }

    @Test
    void shouldStepDownForItsSuccessorOnlyIfTheOthersReachEachOther() {
        beginWithLearners("abc", "xbc");
        assertEquals(new MemberChangeRule.StepDown(), rule().next(null, reports, figures));

        figures.get(address('b')).echoAgesMs().put(2, ClusterView.MAX_LAG_MS + 1);
        assertWaits("datagrams do not pass");
    }

    @Test
    void shouldNotShrinkToMembersThatDoNotReachEachOther() {
        beginWithLearners("abcde", "abc");
        assertStepsTo("abcd");

        figures.get(address('c')).echoAgesMs().put(1, ClusterView.MAX_LAG_MS + 1);
        assertWaits("datagrams do not pass");
    }
}
