package io.epona.system.fault;

import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import java.util.List;

/**
 * What a trial does, from system properties that docs/internals/fault-tests.md lists.
 *
 * @param seed from which the rounds take theirs, see {@link FaultModelTrial#nextSeed}
 * @param minutes for which new rounds are started; 0: one round
 * @param kinds names of faults, or their first words; empty: the short selection
 * @param faultCount in a round; 0: each of the kinds once
 * @param hasModel false: the ledger is the only load
 * @param isTls whether the nodes encrypt their traffic in every round
 * @param overlap if not empty, the trial has only overlapping faults: {@link #SHORT_OVERLAP}, or the labels of modes
 * @param overlapTimeoutMs the heartbeat timeout during overlapping faults
 */
record FaultSettings(
        long seed,
        long minutes,
        List<String> kinds,
        int faultCount,
        boolean hasModel,
        boolean isTls,
        int heartbeatTimeoutMs,
        String overlap,
        int overlapTimeoutMs) {
    static final String ALL = "all";
    static final String SHORT_OVERLAP = "short";

    /** Whether logs are kept after a success, too. */
    static final boolean KEEPS_LOGS = Boolean.getBoolean("epona.keepLogs");

    /** Its model has most features, and many restarts. */
    private static final long SHORT_SEED = 9;

    /** Most rapid partitions would end before a longer timeout, and cause no election. */
    private static final int OVERLAP_TIMEOUT_MS = 1_000;

    static FaultSettings ofSystem() {
        long minutes = Long.getLong("epona.minutes", Soak.IS_ON ? 60 : 0);
        String kinds = System.getProperty("epona.kinds", minutes == 0 ? "" : ALL);
        return new FaultSettings(
                minutes == 0 ? Seeds.fixed(SHORT_SEED) : Seeds.fresh(),
                minutes,
                kinds.isEmpty() ? List.of() : List.of(kinds.split(",")),
                Integer.getInteger("epona.faults", 0),
                Boolean.parseBoolean(System.getProperty("epona.model", "true")),
                Boolean.getBoolean("epona.tls"),
                Integer.getInteger("epona.heartbeatTimeoutMs", 2_000),
                System.getProperty("epona.overlap", ""),
                Integer.getInteger("epona.heartbeatTimeoutMs", OVERLAP_TIMEOUT_MS));
    }

    /** Every other round of all faults is encrypted, and so is one that names a fault of the certificates. */
    boolean isTlsIn(long roundSeed) {
        return isTls || kinds.contains(ReloadFaults.BAD_RELOAD.name()) || kinds.contains(ALL) && roundSeed % 2 == 0;
    }

    boolean hasSingleFaults() {
        return overlap.isEmpty();
    }

    /** Unless kinds of faults are named, a short round of overlapping faults follows each round of single ones. */
    boolean hasOverlap() {
        return !overlap.isEmpty() || kinds.isEmpty() || kinds.contains(ALL);
    }

    /** Empty for the short round. */
    List<OverlapMode> overlapModes() {
        return overlap.equals(SHORT_OVERLAP) ? List.of() : OverlapMode.parse(overlap);
    }

    /** The system properties that repeat one round of overlapping faults. */
    String replayOverlap(long roundSeed) {
        return "-Depona.seed=" + roundSeed + " -Depona.overlap="
                + (overlap.isEmpty() ? SHORT_OVERLAP : overlap)
                + (isTls ? " -Depona.tls=true" : "")
                + " -Depona.heartbeatTimeoutMs=" + overlapTimeoutMs;
    }

    /** The system properties that repeat one round. */
    String replay(long roundSeed) {
        return "-Depona.seed=" + roundSeed
                + (kinds.isEmpty() ? "" : " -Depona.kinds=" + String.join(",", kinds))
                + (faultCount == 0 ? "" : " -Depona.faults=" + faultCount)
                + (hasModel ? "" : " -Depona.model=false")
                + (isTls ? " -Depona.tls=true" : "")
                + " -Depona.heartbeatTimeoutMs=" + heartbeatTimeoutMs;
    }
}
