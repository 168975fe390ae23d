package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import io.epona.system.proxy.FrameProxy;
import io.epona.system.transfer.StopPoint.Call;
import io.epona.system.transfer.StopPoint.When;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** One move for each of some points, at which the same victim is killed every time. */
final class TransferLane {
    private final TransferFixture rig;
    private final TransferMatrixSystemTest.Victim victim;
    private final List<StopPoint> points;
    private final String name;
    /** One more than there are points, since the last move, too, may be undone. */
    private final int messageCount;

    private int movedCount;

    TransferLane(TransferFixture rig, TransferMatrixSystemTest.Victim victim, List<StopPoint> points, String name) {
        this.rig = rig;
        this.victim = victim;
        this.points = points;
        this.name = name;
        this.messageCount = points.size() + 1;
    }

    void goThrough() throws Exception {
        rig.fill(messageCount);
        rig.startMover();
        for (int i = 0; i < points.size(); i++) {
            String what = name + " point=" + points.get(i);
            try {
                moveAndKill(i, points.get(i), what);
                check(i, what);
            } catch (Exception | AssertionError e) {
                throw new AssertionError(what, e);
            }
        }
        checkEnd();
    }

    private void moveAndKill(int number, StopPoint point, String what) throws Exception {
        boolean isResponsePending = point.when() == When.RESPONSE_PENDING;
        ResponseDropper watch = new ResponseDropper(point.call());
        if (isResponsePending) {
            rig.proxy().rule(watch);
        }
        rig.mover().writeLine("move " + number + " " + point);
        if (isResponsePending) {
            watch.awaitResponse();
        } else {
            rig.mover().awaitLineFrom("at " + number);
        }
        kill(watch);
        if (!victim.isMover() && !isResponsePending) {
            rig.mover().writeLine("go");
        }
        restart(point, what);
        finish(number, point, what);
    }

    private void kill(ResponseDropper watch) {
        if (victim.isMover()) {
            rig.killMover();
        }
        if (victim.isBroker()) {
            rig.killBroker();
        }
        watch.release();
        rig.proxy().rule(FrameProxy.ALL);
    }

    private void restart(StopPoint point, String what) throws Exception {
        if (victim.isBroker()) {
            rig.startBroker();
        }
        if (victim.isMover()) {
            if (point.call() == Call.FORGET) {
                assertEquals(point.when() == When.BEFORE, rig.isInDoubt(), what);
            }
            rig.startMover();
        }
    }

    /** A surviving transaction manager completes its transaction, whatever happened to the broker. */
    private void finish(int number, StopPoint point, String what) throws Exception {
        boolean isMoved =
                !point.call().isRollback() && (!victim.isMover() || point.call().isDecided());
        if (!victim.isMover()) {
            String outcome = rig.mover().awaitLineFrom("done " + number + " ");
            assertEquals(isMoved ? TransferProcess.MOVED : "undone", outcome, what);
        }
        movedCount += isMoved ? 1 : 0;
    }

    private void check(int number, String what) throws Exception {
        rig.mover().writeLine("check " + number);
        String line = rig.mover().awaitLineFrom("rows " + number + " ");
        List<String> rows = line.isEmpty() ? List.of() : List.of(line.split(","));
        List<String> moved = rig.browse(XaMessageMover.OUT);
        assertEquals(rows, moved, what);
        assertEquals(movedCount, moved.size(), what);
        checkAll(moved, rig.browse(XaMessageMover.IN), what);
    }

    private void checkAll(List<String> moved, List<String> left, String what) {
        TreeSet<String> all = new TreeSet<>(moved);
        all.addAll(left);
        assertEquals(
                IntStream.range(0, messageCount)
                        .mapToObj(i -> String.format("%04d", i))
                        .toList(),
                List.copyOf(all),
                what);
        assertEquals(messageCount, moved.size() + left.size(), () -> what + ": moved and still there");
    }

    private void checkEnd() throws Exception {
        CliResult list = CliResult.run("", "tx", "list", "--url", rig.brokerUri());
        assertEquals(0, list.exitCode(), name);
        assertTrue(
                list.out().stream().noneMatch(line -> line.contains("PREPARED") || line.contains("HEURISTIC")),
                () -> name + " listed=" + list.out());
        rig.killMover();
        List<String> moved = rig.drain(XaMessageMover.OUT, movedCount);
        checkAll(moved, rig.drain(XaMessageMover.IN, messageCount - movedCount), name);
    }
}
