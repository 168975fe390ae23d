package io.epona.perf.result;

import java.util.Map;

/**
 * How the warm-up of a measurement went.
 *
 * @param seconds its length
 * @param isCutShort whether it ended at its limit, before the measurement was steady; false if its length was fixed
 * @param stealShare the share of the CPU time that the hypervisor stole during the measured interval that followed
 */
public record WarmUpResult(double seconds, boolean isCutShort, double stealShare) {
    /** More steal than this disturbs a measurement. */
    public static final double TOLERATED_STEAL = 0.02;

    /** The end of every {@link #stealRemark} that is not empty. */
    public static final String STEAL_REMARK_END = " % CPU steal";

    /** A remark for reports, with a leading comma; empty unless steal has disturbed the measurement. */
    public String stealRemark() {
        return stealShare > TOLERATED_STEAL ? ", " + Math.round(100 * stealShare) + STEAL_REMARK_END : "";
    }

    Map<String, Object> toMap() {
        return Map.of("seconds", seconds, "cutShort", isCutShort, "stealShare", stealShare);
    }

    static WarmUpResult of(JsonFieldReader fields) {
        return new WarmUpResult(
                fields.number("seconds"),
                fields.flag("cutShort"),
                fields.map().containsKey("stealShare") ? fields.number("stealShare") : 0);
    }
}
