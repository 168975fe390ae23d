package io.epona.broker.session;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.Predecessors.Absence;
import io.epona.broker.session.Predecessors.Selection;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds a new consumer back while a disconnected client has messages or groups that it could get, and no connected
 * consumer competes for them. Only time tells whether that client has died. Without the wait, its successor would get
 * later messages first, or find the queue empty. Event loop only.
 */
final class PredecessorWait {
    private final Predecessors predecessors;
    private final Selection selection;
    private State state = State.NEW;

    /** Both are null unless the consumer waits. */
    private List<Runnable> tasks;

    private BrokerEventLoop.Timer review;

    private enum State {
        /** It has never been served, and has no socket. */
        NEW,
        WAITING,
        COMPETING,
        /** It has been served, and has no socket. */
        DISCONNECTED,
        CLOSED
    }

    PredecessorWait(Predecessors predecessors, Selection selection) {
        this.predecessors = predecessors;
        this.selection = selection;
    }

    Selection selection() {
        return selection;
    }

    /** Called whenever the consumer is opened on a socket. */
    void onOpened() {
        if (state == State.NEW) {
            review(predecessors.lastLoss());
        } else if (state == State.DISCONNECTED) {
            moveTo(State.COMPETING);
        }
    }

    private void review(long lastLoss) {
        Absence absence = predecessors.next(selection, lastLoss);
        moveTo(absence == null ? State.COMPETING : State.WAITING);
        if (absence != null) {
            review = absence.await(() -> review(lastLoss));
        }
    }

    /** A consumer without a socket must not end anybody's grace period. It waits anew if its client resumes. */
    void onDisconnected() {
        if (state == State.WAITING) {
            tasks.clear();
            moveTo(State.NEW);
        } else if (state == State.COMPETING) {
            moveTo(State.DISCONNECTED);
        }
    }

    void onClosed() {
        moveTo(State.CLOSED);
    }

    boolean isWaiting() {
        return state == State.WAITING;
    }

    /** Runs a task when the wait is over, or the consumer closes. The consumer must be waiting. */
    void then(Runnable task) {
        tasks.add(task);
    }

    private void moveTo(State next) {
        State former = state;
        state = next;
        if (former == next) {
            return;
        } else if (former == State.COMPETING || next == State.COMPETING) {
            predecessors.countCompetitors(selection, next == State.COMPETING ? 1 : -1);
        }
        if (next == State.WAITING) {
            tasks = new ArrayList<>();
        } else if (former == State.WAITING) {
            List<Runnable> due = tasks;
            review.cancel();
            review = null;
            tasks = null;
            due.forEach(Runnable::run);
        }
    }
}
