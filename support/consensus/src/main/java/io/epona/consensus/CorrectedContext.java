package io.epona.consensus;

import io.aeron.Aeron;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The configuration of a consensus module with the corrections. For one launch, on the thread that then invokes the
 * module.
 */
public final class CorrectedContext extends ConsensusModule.Context {
    /** A learner's messages carry its number plus this offset, so that none can count as a member's. */
    public static final int LEARNER_ID_OFFSET = 64;

    /** In Aeron, only the appointed leader stands for election. No member has this id. */
    private static final int NO_CANDIDATE = Integer.MAX_VALUE;

    /** The election timeout doubles this often, or until it exceeds the heartbeat timeout if that is longer. */
    private static final int MAX_DOUBLINGS = 3;

    private final Set<Correction> corrections;
    private final long committedPosition;
    private final TruncationListener truncations;
    private final AtomicInteger exitedMember = new AtomicInteger(Aeron.NULL_VALUE);
    private Set<Integer> preferredLeaders = Set.of();
    private Executor diskWaits = Runnable::run;
    private CorrectedAgent agent;
    private long membershipVersion;
    private long knownClusterId;
    private boolean isStamping;
    private String learners = "";
    private int doublings;

    /** @param committedPosition how far the node knows from earlier incarnations that its log is committed */
    public CorrectedContext(Set<Correction> corrections, long committedPosition, TruncationListener truncations) {
        this.corrections = corrections;
        this.committedPosition = committedPosition;
        this.truncations = truncations;
    }

    /**
     * Creates the module, which does nothing until its agent is invoked.
     *
     * @throws IllegalStateException if Aeron's classes were not instrumented
     */
    public ConsensusModule launch() {
        useAgentInvoker(true);
        if (has(Correction.TERM_BOUNDARIES)) {
            recordingLog(new CorrectedRecordingLog(clusterDir(), diskWaits));
        }
        ConsensusModule module = ConsensusModule.launch(this);
        if (!(module.conductorAgentInvoker().agent() instanceof CorrectedAgent corrected)) {
            close();
            throw new IllegalStateException("Aeron lacks Epona's corrections, and could lose confirmed messages;"
                    + " use an unchanged epona-consensus jar");
        }
        agent = corrected;
        return module;
    }

    /** Where the log ends while an election is under way. No counter shows that after the recording has stopped. */
    public OptionalLong logEndInElection() {
        return agent.election == null ? OptionalLong.empty() : OptionalLong.of(agent.election.appendPosition);
    }

    /** Before the launch: makes the module fsync its list of terms through this executor, on the calling thread. */
    public void waitForDiskIn(Executor executor) {
        diskWaits = executor;
    }

    /**
     * Repeats the node's last heartbeat, except during an election. Another thread may call this while the module's
     * thread waits for the disk.
     */
    public void repeatHeartbeat() {
        agent.repeatHeartbeat();
    }

    /** The member that this node follows; negative for a leader, and during an election. */
    public int followedMember() {
        return agent.followedMember();
    }

    /**
     * Starts an election without the heartbeat timeout, if this node follows that member. It is only a hint: a quorum
     * must canvass before anybody stands, and votes do not depend on it. Any thread.
     */
    public void onMemberExit(int member) {
        exitedMember.set(member);
    }

    /** Returns the argument of {@link #onMemberExit} once; otherwise a negative number. */
    int takeExitedMember() {
        return exitedMember.get() < 0 ? Aeron.NULL_VALUE : exitedMember.getAndSet(Aeron.NULL_VALUE);
    }

    /** Gives the followers that hint, if this node leads. The module must be closed next. */
    public void resign() {
        agent.resign();
    }

    /** The length of a ballot. Aeron also derives the random delay before a nomination from it. */
    @Override
    public long electionTimeoutNs() {
        return super.electionTimeoutNs() << doublings;
    }

    void onElectionBegun() {
        doublings = 0;
    }

    void onBallotTimedOut() {
        if (has(Correction.ADAPTIVE_BALLOTS)
                && (doublings < MAX_DOUBLINGS || electionTimeoutNs() < leaderHeartbeatTimeoutNs())) {
            doublings++;
        }
    }

    /** Lets these members stand for election before others with the same log. Votes do not depend on it. */
    public void preferLeaders(Set<Integer> members) {
        preferredLeaders = members;
    }

    /**
     * Whether a member with the same log may stand first. Two nodes that stand within one fsync split the vote. So the
     * lower number goes first once a ballot has timed out, and when no random delay separates them.
     */
    boolean yieldsTo(int member, boolean hasNoRandomDelay) {
        boolean isPreferred = preferredLeaders.contains(member);
        return isPreferred == preferredLeaders.contains(clusterMemberId())
                ? (doublings > 0 || hasNoRandomDelay) && member < clusterMemberId()
                : isPreferred;
    }

    /**
     * Sets the members, from the module's next duty cycle on. It then hears only nodes in the same version.
     *
     * @param members in Aeron's form, with this node among them
     * @param nextLearners in the same form; they get the log from this node while it leads, and count towards no quorum
     * @param isLearner whether this node only follows a leader; a module that has been a member's cannot become a
     *     learner's
     */
    public void changeMembers(long nextVersion, String members, String nextLearners, boolean isLearner) {
        membershipVersion = nextVersion;
        learners = nextLearners;
        clusterMembers(members);
        appointedLeaderId(isLearner ? NO_CANDIDATE : Aeron.NULL_VALUE);
    }

    String learners() {
        return learners;
    }

    boolean isLearner() {
        return appointedLeaderId() == NO_CANDIDATE;
    }

    /** The version of the last {@link #changeMembers}, or 0. */
    public long membershipVersion() {
        return membershipVersion;
    }

    /**
     * Sets the id of this node's cluster. The module then hears no node whose messages carry another.
     *
     * @param id 0 if it is not known
     * @param isToStamp whether the module's own messages carry it
     */
    public void identify(long id, boolean isToStamp) {
        knownClusterId = id;
        isStamping = isToStamp;
    }

    long knownClusterId() {
        return knownClusterId;
    }

    long stampedClusterId() {
        return isStamping ? knownClusterId : 0;
    }

    /** Whether the module hears a consensus message whose frame has this reserved value. */
    public boolean hears(long stamp) {
        return MessageStamp.matches(stamp, membershipVersion, knownClusterId);
    }

    boolean has(Correction correction) {
        return corrections.contains(correction);
    }

    /** How far this node has seen its log committed. */
    long committedPosition() {
        return Math.max(committedPosition, commitPositionCounter().get());
    }

    TruncationListener truncations() {
        return truncations;
    }
}
