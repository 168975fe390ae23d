package io.epona.broker;

import io.epona.broker.MessageLedger.Copy;
import io.epona.broker.MessageLedger.Outcome;
import io.epona.broker.SimulatedBranch.Phase;
import io.epona.protocol.wire.BranchStart;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * A client script that works on successive XA branches and sends a transaction manager's requests. Branches that are
 * undecided when the application stops remain in the ledger.
 */
final class XaSessionScript implements SessionScript {
    private static final int MAX_SENT = 15;

    private final SimulatedSession session;
    private final SimulatedClient client;
    private final Random random;
    private SimulatedBranch branch;
    private int branchCount;
    private int request;
    /** The last request that was sent as part of a resume. Its response does not prove that the resume is durable. */
    private int repeatedRequest;
    /** Whether a message that the branch consumed has been reassigned. */
    private boolean isDoomed;
    /** Whether the broker may have rolled the branch back because the client was disconnected for too long. */
    private boolean isInDanger;

    XaSessionScript(SimulatedSession session) {
        this.session = session;
        this.client = session.client();
        this.random = client.random();
    }

    @Override
    public void step() throws IOException {
        if (branch == null) {
            branch = new SimulatedBranch(session.producerId(), ++branchCount);
            isDoomed = false;
            isInDanger = false;
            branch.writeStart(session.wire(), session.number(), BranchStart.BEGIN);
        } else if (random.nextInt(3) == 0) {
            session.grantCredit();
        } else if (branch.phase() == Phase.PREPARED) {
            ask(random.nextInt(3) == 0 ? Phase.ROLLING_BACK : Phase.COMMITTING);
        } else if (branch.phase() == Phase.WORKING && random.nextInt(5) == 0) {
            end();
        } else if (branch.phase() == Phase.WORKING
                && session.maySend()
                && branch.sent().size() < MAX_SENT) {
            branch.sent().add(session.newMessage(Outcome.NO));
            session.send(branch.sent().size(), true, branch.sent().getLast());
        }
    }

    private void end() throws IOException {
        branch.consume(session.settle(branchCount, Integer.MAX_VALUE));
        writeEnd();
        int choice = random.nextInt(6);
        if (choice == 0) {
            session.release(branchCount);
        }
        ask(choice == 0 ? Phase.ROLLING_BACK : choice == 1 ? Phase.COMMITTING_AT_ONCE : Phase.PREPARING);
    }

    private void writeEnd() throws IOException {
        List<Long> deliveries = session.settled().getOrDefault((long) branchCount, List.of());
        branch.writeEnd(session.wire(), session.number(), isDoomed, deliveries);
        if (isDoomed || isInDanger) {
            // The broker redelivers them to others before the client learns of the rollback.
            branch.consumed().forEach(each -> each.mayRollBack(session));
        }
    }

    private void ask(Phase next) throws IOException {
        branch.ask(next);
        askAgain();
    }

    private void askAgain() throws IOException {
        request = client.nextRequest();
        branch.writeComplete(session.wire(), session.number(), request);
    }

    @Override
    public void repeat() throws IOException {
        if (branch == null) {
            return;
        }
        isInDanger |= session.isLate();
        Phase phase = branch.phase();
        if (phase == Phase.COMMITTING_AT_ONCE) {
            session.settleAgain();
        }
        if (phase == Phase.WORKING || phase == Phase.PREPARING || phase == Phase.COMMITTING_AT_ONCE) {
            branch.writeStart(session.wire(), session.number(), BranchStart.REPLAY);
            for (int i = 0; i < branch.sent().size(); i++) {
                session.send(i + 1, true, branch.sent().get(i));
            }
            if (phase != Phase.WORKING) {
                writeEnd();
            }
        }
        if (phase.isAsking()) {
            askAgain();
            repeatedRequest = request;
        }
    }

    @Override
    public void onLost(Copy message) {
        isDoomed |= branch != null && branch.consumed().contains(message);
    }

    @Override
    public void onBranchResponse(long respondedRequest, int code) {
        if (respondedRequest != request) {
            return;
        }
        if (request != repeatedRequest) {
            client.onRemembered();
        }
        branch.onResponse(code);
        if (branch.phase() == Phase.ROLLED_BACK) {
            branch.consumed().forEach(each -> each.requeue(session));
        }
        session.release(branchCount);
        if (branch.phase() != Phase.PREPARED) {
            branch = null;
        }
    }

    @Override
    public void vanish() {
        session.requeue(false);
        if (branch != null && branch.phase() != Phase.WORKING) {
            client.ledger().addUndecided(branch);
        }
    }
}
