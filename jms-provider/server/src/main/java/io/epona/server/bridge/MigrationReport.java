package io.epona.server.bridge;

import io.epona.bridge.Balance;
import io.epona.bridge.flow.Backlog;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.flow.InDoubtBranches;
import io.epona.bridge.flow.QueueSurvey;
import io.epona.bridge.provider.Secrets;
import io.epona.server.text.CliTextTable;
import jakarta.jms.JMSException;
import java.io.PrintWriter;
import java.util.List;
import javax.transaction.xa.XAException;

/** Prints the counts of {@code migrate} on standard output, and what they do not show on standard error. */
final class MigrationReport {
    private static final String UNKNOWN = "unknown";

    private final FlowSettings settings;
    private final List<Flow> flows;
    private final PrintWriter out;
    private final PrintWriter err;

    /** Whether prepared transactions may hold messages that no count has. */
    private boolean isInDoubt;

    MigrationReport(FlowSettings settings, List<Flow> flows, PrintWriter out, PrintWriter err) {
        this.settings = settings;
        this.flows = flows;
        this.out = out;
        this.err = err;
        // A migration that fails may leave a batch prepared.
        isInDoubt = settings.guarantee() == Guarantee.XA && !settings.source().countsPreparedReceives();
    }

    /** Browses the source. Returns whether all messages would be moved. */
    boolean printDryRun() throws JMSException {
        CliTextTable table = new CliTextTable("SOURCE", "TARGET", "TO MOVE", "TO PARK", "LEFT");
        boolean isComplete = true;
        for (Flow flow : flows) {
            QueueSurvey survey = QueueSurvey.of(settings, flow.ends());
            long left = settings.movesDelayed() ? 0 : survey.backlog().hidden();
            table.add(
                    flow.ends().source(),
                    flow.ends().target(),
                    survey.backlog().total() - survey.unconvertible() - left,
                    survey.unconvertible(),
                    left);
            isComplete &= survey.unconvertible() + left == 0;
            advise(flow.ends(), survey.backlog().total(), survey.backlog());
            if (survey.firstParkReason() != null) {
                err.println("first message to park: source=" + flow.ends().source() + " reason="
                        + survey.firstParkReason());
            }
        }
        table.print(out);
        return isComplete;
    }

    /** For a migration that has run to its end. Returns whether the source has nothing left. */
    boolean printResult(List<Balance> balances) {
        CliTextTable table = new CliTextTable("SOURCE", "TARGET", "MOVED", "PARKED", "LEFT");
        for (Balance balance : balances) {
            FlowEnds ends = balance.ends();
            table.add(ends.source(), ends.target(), balance.moved(), balance.parked(), left(balance));
            balance.left().ifPresent(left -> advise(ends, balance.found(), left));
        }
        boolean isComplete = balances.stream().allMatch(Balance::isComplete);
        isComplete &= !reportHaltedFlows();
        isComplete &= !reportInDoubtBranches();
        table.print(out);
        return isComplete;
    }

    void printBalances(List<Balance> balances) {
        for (Balance balance : balances) {
            if (balance.gone() > 0) {
                err.println("messages have left the source without being counted as moved; they may have expired, been"
                        + " dead-lettered or consumed, or been in a commit that was not confirmed: source="
                        + balance.ends().source() + " count=" + balance.gone());
            }
        }
        err.flush();
        balances.forEach(balance -> out.println(line(balance)));
        out.flush();
    }

    private String line(Balance balance) {
        boolean isCounted = balance.atStart().isPresent() || balance.left().isPresent();
        boolean isExact = !isInDoubt && balance.left().filter(Backlog::isExact).isPresent();
        return "balance: source=" + balance.ends().source()
                + " found=" + (isCounted ? balance.found() : UNKNOWN)
                + " moved=" + balance.moved()
                + " parked=" + balance.parked()
                + " left=" + left(balance)
                + (balance.gone() > 0 ? " gone=" + balance.gone() : "")
                + (isExact ? "" : " exact=false");
    }

    private static Object left(Balance balance) {
        return balance.left().<Object>map(Backlog::total).orElse(UNKNOWN);
    }

    private boolean reportHaltedFlows() {
        boolean isAny = false;
        for (Flow flow : flows) {
            String reason = flow.status().haltReason().orElse(null);
            if (reason != null) {
                err.println("a message can be neither moved nor parked, and stays in the source: source="
                        + flow.ends().source() + " reason=" + reason);
                isAny = true;
            }
        }
        return isAny;
    }

    private boolean reportInDoubtBranches() {
        try {
            int count = InDoubtBranches.count(settings.source());
            isInDoubt = count > 0;
            if (isInDoubt) {
                err.println("the source's broker has prepared transactions, which may hold messages of any queue;"
                        + " complete them, and run migrate again: count=" + count);
            }
            return isInDoubt;
        } catch (JMSException | XAException | RuntimeException | LinkageError e) {
            isInDoubt = true;
            err.println("prepared transactions cannot be listed, so make sure that the source has none: cause="
                    + Secrets.redact(e.toString()));
            return false;
        }
    }

    private void advise(FlowEnds ends, long foundCount, Backlog backlog) {
        if (foundCount == 0) {
            err.println("no message was found, check the name: source=" + ends.source());
        }
        if (!backlog.isHiddenKnown()) {
            err.println(
                    "delayed messages cannot be counted with this provider or user, so make sure that none is left: source="
                            + ends.source());
        } else if (backlog.hidden() > 0 && !settings.movesDelayed()) {
            err.println("messages are delayed or with another consumer; --delayed moves delayed ones: source="
                    + ends.source() + " count=" + backlog.hidden());
        }
    }
}
