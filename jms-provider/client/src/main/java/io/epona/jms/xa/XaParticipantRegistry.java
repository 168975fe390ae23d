package io.epona.jms.xa;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks which sessions take part in which XA branch. A transaction manager may join sessions of several connections to
 * one branch and then call only one of them. That session must find the others, to check that the broker has all their
 * parts and to notify them of the outcome. Thread-safe; never calls into a session.
 */
public final class XaParticipantRegistry {
    private final Map<BranchXid, Members> branches = new HashMap<>();
    /** A session without branches has no entry in this map. */
    private final Map<SessionXaBranches, Set<BranchXid>> bySession = new HashMap<>();

    /** The participants of one branch. */
    private static final class Members {
        private final Set<SessionXaBranches> sessions = new LinkedHashSet<>();
        private final Set<BranchVerb> requested = EnumSet.noneOf(BranchVerb.class);
        private int lostParts;
        private FirstXaBranchPart firstPart = FirstXaBranchPart.NONE;
        private boolean isCompleting;
        private boolean isUncounted;
        private boolean predatesForcedPromotion;
    }

    synchronized void add(BranchXid xid, SessionXaBranches session) {
        branches.computeIfAbsent(xid, key -> new Members()).sessions.add(session);
        bySession.computeIfAbsent(session, key -> new HashSet<>()).add(xid);
    }

    /** Registers a branch that starts early; false if the Xid is in use, which only the broker can confirm. */
    synchronized boolean beginEarly(BranchXid xid, SessionXaBranches session, FirstXaBranchPart firstPart) {
        if (branches.containsKey(xid)) {
            return false;
        }
        add(xid, session);
        branches.get(xid).firstPart = firstPart;
        return true;
    }

    /** Adds a session to a branch that was started early; false for other branches, or if it is too late. */
    synchronized boolean joinEarly(BranchXid xid, SessionXaBranches session) {
        Members members = branches.get(xid);
        if (members == null || !members.firstPart.isPresent() || members.isCompleting) {
            return false;
        }
        add(xid, session);
        return true;
    }

    /** {@link FirstXaBranchPart#NONE} unless the branch was started early, and is not known to be prepared. */
    synchronized FirstXaBranchPart firstPart(BranchXid xid) {
        Members members = branches.get(xid);
        return members == null ? FirstXaBranchPart.NONE : members.firstPart;
    }

    /** From now on the Xid alone identifies the branch, as it does for recovery. */
    synchronized void onPrepared(BranchXid xid) {
        Members members = branches.get(xid);
        if (members != null) {
            members.firstPart = FirstXaBranchPart.NONE;
        }
    }

    /** Returns the branch's sessions. Others can then join only if the broker confirms that it is not too late. */
    synchronized List<SessionXaBranches> beginCompletion(BranchXid xid) {
        Members members = branches.get(xid);
        if (members != null) {
            members.isCompleting = true;
        }
        return of(xid);
    }

    synchronized boolean isKnown(BranchXid xid) {
        return branches.containsKey(xid);
    }

    /** The sessions that take part in a branch, or did when it was prepared. */
    public synchronized List<SessionXaBranches> of(BranchXid xid) {
        Members members = branches.get(xid);
        return members == null ? List.of() : new ArrayList<>(members.sessions);
    }

    /** Notes a request before it is sent, since it may take effect without a response. */
    synchronized void onRequested(BranchXid xid, BranchVerb verb) {
        Members members = branches.get(xid);
        if (members != null) {
            members.requested.add(verb);
        }
    }

    synchronized boolean wasRequested(BranchXid xid, BranchVerb verb) {
        Members members = branches.get(xid);
        return members != null && members.requested.contains(verb);
    }

    /** Notes parts that will not be replayed, so that the rest of their branch cannot commit without them. */
    synchronized void addLostParts(BranchXid xid, int count) {
        Members members = branches.get(xid);
        if (members != null) {
            members.lostParts += count;
        }
    }

    /** The number of the branch's parts that no session can replay, because it or the part has failed. */
    synchronized int lostParts(BranchXid xid) {
        Members members = branches.get(xid);
        return members == null ? 0 : members.lostParts;
    }

    /**
     * Notes that backpressure or an outage keeps the branch from committing, so that its rollback is no failed
     * delivery.
     */
    public synchronized void markUncounted(BranchXid xid) {
        Members members = branches.get(xid);
        if (members != null) {
            members.isUncounted = true;
        }
    }

    synchronized boolean isUncounted(BranchXid xid) {
        Members members = branches.get(xid);
        return members != null && members.isUncounted;
    }

    /** Marks the branches of a session, which the promoted site may lack. */
    synchronized void onForcedPromotion(SessionXaBranches session) {
        branchesOf(session).forEach(members -> members.predatesForcedPromotion = true);
    }

    synchronized boolean predatesForcedPromotion(BranchXid xid) {
        Members members = branches.get(xid);
        return members != null && members.predatesForcedPromotion;
    }

    /** Removes a completed branch. */
    synchronized void remove(BranchXid xid) {
        for (SessionXaBranches session : of(xid)) {
            bySession.computeIfPresent(session, (key, xids) -> xids.remove(xid) && xids.isEmpty() ? null : xids);
        }
        branches.remove(xid);
    }

    /**
     * Removes a failed session; its branches complete without it.
     *
     * @param parts the Xid of each of its parts, which will not be replayed to a restarted broker
     */
    synchronized void remove(SessionXaBranches session, List<BranchXid> parts) {
        Set<BranchXid> xids = bySession.getOrDefault(session, Set.of());
        parts.stream().filter(xids::contains).forEach(xid -> addLostParts(xid, 1));
        for (BranchXid xid : xids) {
            branches.computeIfPresent(
                    xid,
                    (key, members) -> members.sessions.remove(session) && members.sessions.isEmpty() ? null : members);
        }
        bySession.remove(session);
    }

    private Stream<Members> branchesOf(SessionXaBranches session) {
        return bySession.getOrDefault(session, Set.of()).stream().map(branches::get);
    }

    /**
     * Whether any branch of this session can still be completed, through its own XAResource or another participant's.
     */
    public synchronized boolean canEnd(SessionXaBranches session) {
        return branchesOf(session)
                .flatMap(members -> members.sessions.stream())
                .anyMatch(member -> member.isReachable());
    }

    /** Whether the session takes part in an uncompleted branch. */
    public synchronized boolean involves(SessionXaBranches session) {
        return bySession.containsKey(session);
    }
}
