package io.epona.perf.result;

import java.util.Map;

/**
 * How the warm-up of a measurement went.
 *
 * @param seconds its length
 * @param isCutShort whether it ended at its limit, before the measurement was steady; false if its length was fixed
 * @param stealShare the share of the CPU time that the hypervisor stole during the measured interval that followed
 * @param foreignShare the share that other processes took in that interval; 0 if the machine had CPU time to spare
 */
public record WarmUpResult(double seconds, boolean isCutShort, double stealShare, double foreignShare) {
    /** More steal than this disturbs a measurement. */
    public static final double TOLERATED_STEAL = 0.02;

    /** Leaves room for the kernel's threads, which work for the broker. */
    private static final double TOLERATED_FOREIGN = 0.25;
    /** The end of every {@link #stealRemark} that is not empty. */
    public static final String STEAL_REMARK_END = " % CPU steal";

    /** Whether the hypervisor or other processes have taken so much CPU time that the figures are theirs. */
    public boolean isOverloaded() {
        return stealShare > TOLERATED_STEAL || foreignShare > TOLERATED_FOREIGN;
    }

    /** A remark for reports, with a leading comma; empty unless steal has disturbed the measurement. */
    public String stealRemark() {
        return stealShare > TOLERATED_STEAL ? ", " + Math.round(100 * stealShare) + STEAL_REMARK_END : "";
    }

    Map<String, Object> toMap() {
        return Map.of(
                "seconds", seconds, "cutShort", isCutShort, "stealShare", stealShare, "foreignShare", foreignShare);
    }

    static WarmUpResult of(JsonFieldReader fields) {
        return new WarmUpResult(
                fields.number("seconds"),
                fields.flag("cutShort"),
                fields.has("stealShare") ? fields.number("stealShare") : 0,
                fields.has("foreignShare") ? fields.number("foreignShare") : 0);
    }
}
