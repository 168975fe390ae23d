package io.epona.broker.security.quota;

import io.epona.broker.users.Quota;
import io.epona.broker.users.QuotaLimit;
import io.epona.broker.users.User;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** One user's limits and usage, over all connections. Event loop only. */
final class QuotaAccount {
    private final long number;
    private final String name;
    private final Map<String, Integer> createdCounts;
    private final SendRateLimiter sendRate;
    private final SharedSendRate sharedSendRate;
    private final BooleanSupplier isStarting;

    /**
     * The user's open connections, consumers and temporary destinations, counted by quota. These counts are not
     * journaled.
     */
    private final long[] held = new long[Quota.values().length];

    /** The highest usage so far, by quota. */
    private final long[] peaks = new long[Quota.values().length];

    private final long[] rejections = new long[Quota.values().length];
    private Map<Quota, QuotaLimit> limits = Map.of();
    private User user;

    /**
     * @param isStarting whether the clients of the broker's previous incarnation, or of the previous leader, are still
     *     expected
     */
    QuotaAccount(
            long number,
            String name,
            Map<String, Integer> createdCounts,
            SendRateLimiter sendRate,
            BooleanSupplier isStarting) {
        this.isStarting = isStarting;
        this.number = number;
        this.name = name;
        this.createdCounts = createdCounts;
        this.sendRate = sendRate;
        this.sharedSendRate = new SharedSendRate(sendRate);
    }

    long number() {
        return number;
    }

    /** The name under which the journal records what the user has created. */
    String name() {
        return name;
    }

    boolean isAnonymous() {
        return name.equals(QuotaAccounts.ANONYMOUS);
    }

    /** The user for whose roles the limits were chosen; null for anonymous clients. */
    User user() {
        return user;
    }

    void setLimits(User newUser, Map<Quota, QuotaLimit> newLimits) {
        user = newUser;
        limits = newLimits;
        QuotaLimit rate = limits.get(Quota.SEND_RATE);
        sendRate.setRate(rate == null ? 0 : rate.value());
    }

    /** Null if the quota does not limit the user. */
    QuotaLimit limit(Quota quota) {
        return limits.get(quota);
    }

    SendRateLimiter sendRate() {
        return sendRate;
    }

    SharedSendRate sharedSendRate() {
        return sharedSendRate;
    }

    long used(Quota quota) {
        return switch (quota) {
            case CONNECTIONS, CONSUMERS -> held[quota.ordinal()];
            case DESTINATIONS -> held[quota.ordinal()] + createdCounts.getOrDefault(name, 0);
            case SEND_RATE -> sendRate.usage();
        };
    }

    /**
     * The usage up to which resuming clients are believed; the quota must limit the user. Others may have taken the
     * place of all lost clients, or the quota may have been lowered. A broker that has just started does not know how
     * much the user had.
     */
    long resumeLimit(Quota quota) {
        return isStarting.getAsBoolean()
                ? Long.MAX_VALUE
                : Math.max(2 * limit(quota).value(), peaks[quota.ordinal()]);
    }

    void add(Quota quota, int count) {
        peaks[quota.ordinal()] = Math.max(peaks[quota.ordinal()], used(quota) + Math.max(0, count));
        held[quota.ordinal()] += count;
        assert held[quota.ordinal()] >= 0 : "quota usage is negative: quota=" + quota;
    }

    long heldCount() {
        return Arrays.stream(held).sum();
    }

    void onRejected(Quota quota) {
        rejections[quota.ordinal()]++;
    }

    long rejections(Quota quota) {
        return rejections[quota.ordinal()];
    }

    /** Whether a new account would enforce the same. A user who connects for each send must keep the debt. */
    boolean isIdle() {
        return heldCount() == 0 && !createdCounts.containsKey(name) && sendRate.isIdle();
    }
}
