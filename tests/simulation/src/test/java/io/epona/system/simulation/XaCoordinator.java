package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.history.Work;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A transaction manager with one resource. Its log survives the processes of its applications. */
final class XaCoordinator {
    private static final int FORMAT = 1;
    private static final long RETRY_NS = VirtualScheduler.ms(300);

    private final Workload workload;
    private final Observer observer;
    /** The branches that are not known to be complete. */
    private final Map<Work, Branch> log = new LinkedHashMap<>();
    /** A deferred close ends when its resource is collected, which would depend on the garbage collector. */
    private final List<XAResource> resources = new ArrayList<>();

    private static final class Branch {
        private final Coroutine owner = Coroutine.current();
        private boolean isCommitDecided;
        private boolean isAbandoned;
    }

    private interface Call {
        int run() throws XAException;
    }

    private interface VoidCall {
        void run() throws XAException;
    }

    XaCoordinator(Workload workload) {
        this.workload = workload;
        this.observer = workload.observer;
    }

    Resource enlist(XAResource resource, ApplicationConnection connection) {
        resources.add(resource);
        return new Resource(resource, connection);
    }

    private static Xid xidOf(Work work) {
        return BranchXid.of(FORMAT, work.toString().getBytes(StandardCharsets.US_ASCII), new byte[] {1});
    }

    private static boolean isRollback(int code) {
        return code >= XAException.XA_RBBASE && code <= XAException.XA_RBEND;
    }

    private static String nameOf(int code) {
        return switch (code) {
            case XAResource.XA_OK -> "XA_OK";
            case XAResource.XA_RDONLY -> "XA_RDONLY";
            case XAException.XA_HEURCOM -> "XA_HEURCOM";
            case XAException.XA_HEURHAZ -> "XA_HEURHAZ";
            case XAException.XAER_NOTA -> "XAER_NOTA";
            case XAException.XAER_RMFAIL -> "XAER_RMFAIL";
            default -> isRollback(code) ? "XA_RB" : String.valueOf(code);
        };
    }

    private static boolean isRetriable(int code) {
        return code == XAException.XAER_RMFAIL || code == XAException.XA_RETRY;
    }

    /** Completes the branches that their owners have left, on a healthy connection. */
    void recover(XAResource xa, ApplicationConnection connection) throws XAException {
        Resource resource = enlist(xa, connection);
        for (Map.Entry<Work, Branch> entry : new LinkedHashMap<>(log).entrySet()) {
            Branch branch = entry.getValue();
            if (branch.isAbandoned || branch.owner.isOver()) {
                observer.count("xa recovery", entry.getKey().toString());
                if (branch.isCommitDecided) {
                    resource.commitPrepared(entry.getKey());
                } else {
                    resource.undo(entry.getKey());
                }
            }
        }
    }

    /** Fails unless the broker has no prepared branch left. */
    static void checkNoneInDoubt(XAResource xa) throws XAException {
        assertEquals(List.of(), List.of(xa.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)), "left in doubt");
    }

    /** The resource of one session. A call that fails with its connection is left to {@link #recover}. */
    final class Resource {
        private final XAResource xa;
        private final ApplicationConnection connection;
        /** That of the session that sends; null if it is this one. */
        private XAResource joining;

        private boolean wasSame;
        private boolean hasJoined;
        /** The last work that was rolled back because its send missed the pause of a move. */
        private Work missedPause;

        private Resource(XAResource xa, ApplicationConnection connection) {
            this.xa = xa;
            this.connection = connection;
        }

        /** Returns whether the branch has started; if not, the resource is not enlisted. */
        boolean start(Work work) {
            log.put(work, new Branch());
            boolean isStarted =
                    run("start", work, () -> xa.start(xidOf(work), XAResource.TMNOFLAGS)) == XAResource.XA_OK;
            if (!isStarted) {
                log.remove(work);
                Coroutine.delay(RETRY_NS);
            }
            return isStarted;
        }

        void setJoining(XAResource other) {
            resources.add(other);
            joining = other;
            wasSame = isSame();
            if (!wasSame && workload.scenario.isHealthy()) {
                observer.fail("connections to one broker are different resource managers", null);
            }
        }

        private boolean isSame() {
            try {
                return xa.isSameRM(joining);
            } catch (XAException e) {
                throw new AssertionError("isSameRM has failed", e);
            }
        }

        /** Enlists the session that sends; returns false if the branch must be rolled back. */
        boolean join(Work work) {
            if (joining != null && !hasJoined) {
                hasJoined = run("join", work, () -> joining.start(xidOf(work), XAResource.TMJOIN)) == XAResource.XA_OK;
            }
            return joining == null || hasJoined;
        }

        private boolean endJoined(Work work, int flags) {
            if (joining != null && isSame() != wasSame) {
                observer.fail("isSameRM has changed: work=" + work + " was=" + wasSame, null);
            }
            boolean wasJoined = hasJoined;
            hasJoined = false;
            return !wasJoined || run("end of join", work, () -> joining.end(xidOf(work), flags)) == XAResource.XA_OK;
        }

        /** Splits the branch into another part; returns false if it must be rolled back. */
        boolean suspendAndResume(Work work) {
            return run("suspend", work, () -> xa.end(xidOf(work), XAResource.TMSUSPEND)) == XAResource.XA_OK
                    && run("resume", work, () -> xa.start(xidOf(work), XAResource.TMRESUME)) == XAResource.XA_OK;
        }

        void rollBack(Work work) {
            endJoined(work, workload.random.nextBoolean() ? XAResource.TMSUCCESS : XAResource.TMFAIL);
            run("end with failure", work, () -> xa.end(xidOf(work), XAResource.TMFAIL));
            undo(work);
        }

        void commit(Work work, boolean mayBeRejected) {
            if (!endJoined(work, XAResource.TMSUCCESS)) {
                rollBack(work);
            } else if (run("end", work, () -> xa.end(xidOf(work), XAResource.TMSUCCESS)) != XAResource.XA_OK) {
                undo(work);
            } else if (workload.random.nextBoolean()) {
                commitInOnePhase(work);
            } else {
                commitInTwoPhases(work);
            }
            if (workload.scenario.isHealthy()
                    && !mayBeRejected
                    && work != missedPause
                    && work.outcome() != Outcome.CONFIRMED) {
                observer.fail("branch failed without a fault: work=" + work, null);
            }
        }

        private void commitInOnePhase(Work work) {
            workload.history.onCommit(work);
            workload.history.setOutcome(work, Outcome.UNKNOWN);
            VoidCall commit = () -> xa.commit(xidOf(work), true);
            int code = workload.random.nextBoolean()
                    ? retry("one-phase commit", work, commit)
                    : run("one-phase commit", work, commit);
            if (code == XAResource.XA_OK) {
                complete(work, Outcome.CONFIRMED);
            } else if (isRollback(code)) {
                complete(work, Outcome.REJECTED);
            } else {
                undo(work);
            }
        }

        private void commitInTwoPhases(Work work) {
            int code = call("prepare", work, () -> xa.prepare(xidOf(work)));
            if (code == XAResource.XA_OK) {
                log.get(work).isCommitDecided = true;
                workload.history.setOutcome(work, Outcome.UNKNOWN);
                workload.beforeCall();
                commitPrepared(work);
            } else if (code == XAResource.XA_RDONLY) {
                workload.history.setOutcome(work, Outcome.UNKNOWN);
                complete(work, Outcome.CONFIRMED);
            } else {
                undo(work);
            }
        }

        /** A prepared branch can only be committed, so a broker that does not know it has committed it. */
        private void commitPrepared(Work work) {
            int code = retry("commit", work, () -> xa.commit(xidOf(work), false));
            if (code == XAResource.XA_OK || code == XAException.XAER_NOTA) {
                complete(work, Outcome.CONFIRMED);
            } else if (isRetriable(code)) {
                log.get(work).isAbandoned = true;
            } else {
                observer.fail("prepared branch was not committed: work=" + work + " code=" + code, null);
            }
        }

        /** Rolls back a branch that has ended. After a one-phase commit, the response tells its outcome. */
        private void undo(Work work) {
            int code = retry("rollback", work, () -> xa.rollback(xidOf(work)));
            boolean wasRequested = work.outcome() == Outcome.UNKNOWN;
            if (isRetriable(code)) {
                log.get(work).isAbandoned = true;
            } else if (code == XAResource.XA_OK || isRollback(code)) {
                complete(work, Outcome.REJECTED);
            } else if (code == XAException.XA_HEURCOM && wasRequested) {
                complete(work, Outcome.CONFIRMED);
            } else if (code == XAException.XAER_NOTA || code == XAException.XA_HEURHAZ && wasRequested) {
                complete(work, work.outcome());
            } else {
                observer.fail("branch was not rolled back: work=" + work + " code=" + code, null);
            }
        }

        private void complete(Work work, Outcome outcome) {
            log.remove(work);
            workload.history.setOutcome(work, outcome);
        }

        private int retry(String verb, Work work, VoidCall call) {
            int code = run(verb, work, call);
            while (isRetriable(code) && !connection.hasFailed()) {
                Coroutine.delay(RETRY_NS);
                code = run(verb, work, call);
            }
            return code;
        }

        private int run(String verb, Work work, VoidCall call) {
            return call(verb, work, () -> {
                call.run();
                return XAResource.XA_OK;
            });
        }

        private int call(String verb, Work work, Call call) {
            observer.trace("xa " + verb + " " + work);
            int code;
            String text = "";
            try {
                code = call.run();
            } catch (XAException e) {
                code = e.errorCode;
                text = " " + e.getMessage();
            }
            if (isRollback(code) && observer.hasMissedPause(text)) {
                missedPause = work;
            }
            Thread.interrupted();
            observer.count("xa " + verb + " " + nameOf(code), work + text);
            return code;
        }
    }
}
