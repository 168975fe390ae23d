package io.epona.system.transfer;

import io.epona.system.transfer.StopPoint.Call;
import io.epona.system.transfer.StopPoint.Side;
import io.epona.system.transfer.StopPoint.When;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves of a message and a row together, in each of which the broker, the process that moves with its transaction
 * manager, or both are killed at a named point: before a call of one of the two resources, after it, or when the broker
 * has done it and its response is under way. After recovery each move is on both sides or on neither, as the point
 * demands. What an operator has decided is reported until it is forgotten.
 *
 * <p>By default every point is tested with one of the three victims, chosen by {@code -Depona.seed=…}.
 * {@code -Psoak} tests every point with every victim many times;
 * {@code -Depona.matrix.point=BROKER-COMMIT-AFTER} tests one point with every victim.
 */
@Full
class TransferMatrixSystemTest {
    private static final int ROUNDS = Soak.IS_ON ? 100 : 1;
    private static final String POINT = System.getProperty("epona.matrix.point");
    private static final boolean IS_SAMPLED = POINT == null && !Soak.IS_ON;
    private static final long SEED = Seeds.any();

    @TempDir
    private Path directory;

    /** The process that is killed. */
    enum Victim {
        BROKER,
        MOVER,
        BOTH;

        boolean isBroker() {
            return this != MOVER;
        }

        boolean isMover() {
            return this != BROKER;
        }
    }

    static List<StopPoint> points() {
        List<StopPoint> points = new ArrayList<>();
        for (Side side : Side.values()) {
            for (Call call : Call.values()) {
                for (When when : When.values()) {
                    StopPoint point = new StopPoint(side, call, when);
                    boolean isSeen = side == Side.BROKER || (when != When.RESPONSE_PENDING && call != Call.FORGET);
                    if (isSeen && (POINT == null || POINT.equals(point.toString()))) {
                        points.add(point);
                    }
                }
            }
        }
        return points;
    }

    @Test
    void shouldCommitEachMoveOnBothSidesOrNeither() throws Exception {
        ExecutorService lanes = Executors.newFixedThreadPool(Victim.values().length);
        try {
            List<Future<?>> ends = new ArrayList<>();
            for (Victim victim : Victim.values()) {
                ends.add(lanes.submit(() -> {
                    goThroughAll(victim);
                    return null;
                }));
            }
            for (Future<?> each : ends) {
                each.get();
            }
        } finally {
            lanes.shutdownNow();
        }
    }

    private void goThroughAll(Victim victim) throws Exception {
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            List<StopPoint> points = points();
            Collections.shuffle(points, random);
            if (IS_SAMPLED) {
                // All lanes shuffle alike, so their shares add up to all points.
                int laneCount = Victim.values().length;
                points = points.subList(
                        points.size() * victim.ordinal() / laneCount,
                        points.size() * (victim.ordinal() + 1) / laneCount);
            }
            String name = "seed=" + SEED + " round=" + round + " victim=" + victim;
            System.out.println(name);
            Path workDirectory = Files.createDirectory(directory.resolve(victim + "-" + round));
            try (TransferFixture rig = new TransferFixture(workDirectory)) {
                new TransferLane(rig, victim, points, name).goThrough();
            }
        }
    }
}
