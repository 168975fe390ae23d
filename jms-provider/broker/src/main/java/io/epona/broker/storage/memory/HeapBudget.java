package io.epona.broker.storage.memory;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import org.agrona.concurrent.EpochClock;

/**
 * Keeps the broker's state within a heap budget, using estimates that do not depend on the garbage collector.
 *
 * <p>Code that grows the state charges an estimate first. Nothing is ever credited: a {@link Census} recomputes the
 * usage from the data structures when a sixteenth of the headroom has been charged, and before a rejection. So a
 * forgotten release cannot leak budget, and removing a message costs nothing. Event loop only.
 */
public final class HeapBudget {
    private static final AsyncLogger LOGGER = AsyncLogger.of(HeapBudget.class);

    /** Rate-limits the census before a rejection: the minimum interval is one millisecond per this many objects. */
    private static final int OBJECTS_PER_MS = 500;

    /** A budget that was exhausted admits producers again when this fraction of it is free. */
    private static final int HYSTERESIS_PARTS = 32;

    /** A census follows when this fraction of the headroom is charged: a message may take several times its charge. */
    private static final int HEADROOM_PARTS = 16;

    private static final int MIN_CENSUS_PARTS = 128;
    private static final int SIXTEENTHS = 16;

    private final long limit;
    private final InMemoryMessageStore memory;
    private final EpochClock clock;
    private Census census = _ -> {};
    private long counted;
    private long clientBytes;
    private long gatewayBytes;
    private long charged;
    /** Negative before the first census: recovery charges nothing. */
    private long censusThreshold = -1;

    private long censusMs;
    private long censusIntervalMs;
    private boolean isExhausted;
    private long rejectionCount;

    /** The purpose of an allocation, which decides how far it may go into the reserve beyond the budget. */
    public enum Use {
        /** Messages, destinations, durable subscriptions and schedules. */
        STORAGE(0, 0),
        /** Messages on which draining depends, and those whose sender would not learn of a rejection. */
        DRAINING(2, 0),
        /** Connections, sessions, consumers, temporary destinations and XA branches. */
        CLIENT(4, 2),
        /** The same objects when they belong to a gateway's client. They take at most half of the budget. */
        GATEWAY(2, 1),
        /** The same objects when they belong to an administrator. */
        ADMINISTRATOR(5, 3);

        private final int reserveSixteenths;
        /** The share guaranteed to clients, so that a broker whose data exceeds all reserves can still be drained. */
        private final int guaranteedSixteenths;

        Use(int reserveSixteenths, int guaranteedSixteenths) {
            this.reserveSixteenths = reserveSixteenths;
            this.guaranteedSixteenths = guaranteedSixteenths;
        }
    }

    /**
     * Adds up the broker's state, except for the bodies in {@link InMemoryMessageStore}. Must not change that state.
     */
    @FunctionalInterface
    public interface Census {
        /** Calls the tally once for each object visited. */
        void count(Tally tally);
    }

    /** The result of a census. */
    public static final class Tally {
        private long bytes;
        private long clientBytes;
        private long gatewayBytes;
        private long groupBytes;
        private long objectCount;

        /** Counts an object that outlives clients. */
        public void add(long objectBytes) {
            bytes += objectBytes;
            objectCount++;
        }

        /** Counts an object that belongs to a client. */
        public void addClient(long objectBytes) {
            add(objectBytes);
            clientBytes += objectBytes;
        }

        /** Counts an object that belongs to a gateway's client. */
        public void addGateway(long objectBytes) {
            add(objectBytes);
            gatewayBytes += objectBytes;
        }

        /**
         * Adds a destination that {@link #addClient} counts to the share of the gateways, one of whose clients needs
         * it.
         */
        public void attributeToGateway(long objectBytes) {
            gatewayBytes += objectBytes;
        }

        /** Notes the state of a queue's message groups. It is not counted here, but as part of the deliveries. */
        public void addGroups(long stateBytes) {
            groupBytes += stateBytes;
        }

        /** The sum of {@link #addGroups}. */
        public long groupBytes() {
            return groupBytes;
        }
    }

    /** @param limit in bytes */
    public HeapBudget(long limit, InMemoryMessageStore memory, EpochClock clock) {
        this.limit = limit;
        this.memory = memory;
        this.clock = clock;
    }

    /** Sets the census. Called once, when the state is fully constructed. */
    public void setCensus(Census newCensus) {
        census = newCensus;
    }

    /** Charges bytes, or rejects the request with {@link ErrorCode#RESOURCES_EXHAUSTED}. */
    public void charge(Use use, long bytes) throws RequestRejectedException {
        charge(use, bytes, ErrorCode.RESOURCES_EXHAUSTED);
    }

    /** Charges bytes, or rejects the request with this code. */
    public void charge(Use use, long bytes, ErrorCode code) throws RequestRejectedException {
        if (tryCharge(use, bytes)) {
            return;
        } else if (!exceedsGatewayShare(use, bytes)) {
            throw reject(code, bytes);
        }
        rejectionCount++;
        throw new RequestRejectedException(
                code,
                "AMQP and STOMP clients use their half of the heap budget, close some: usedBytes=" + gatewayBytes
                        + " neededBytes=" + bytes + " budget=" + limit + " setting=limits.heap");
    }

    private boolean exceedsGatewayShare(Use use, long bytes) {
        return use == Use.GATEWAY && gatewayBytes + bytes > limit / 2;
    }

    /** Charges bytes if they fit. */
    public boolean tryCharge(Use use, long bytes) {
        boolean isFitting = hasRoomFor(use, bytes);
        if (isFitting) {
            charged += bytes;
            if (use == Use.GATEWAY) {
                gatewayBytes += bytes;
            } else if (use.guaranteedSixteenths != 0) {
                clientBytes += bytes;
            }
        }
        return isFitting;
    }

    /** Whether bytes fit. If so, a charge for them that follows at once succeeds. */
    public boolean hasRoomFor(Use use, long bytes) {
        if (charged > censusThreshold) {
            recount();
        } else if (!fits(use, bytes)) {
            refresh();
        }
        boolean isFitting = fits(use, bytes);
        if (!isFitting && !isExhausted && estimate() > reopenLevel()) {
            isExhausted = true;
            LOGGER.warn("heap budget is exhausted, producers are rejected: usedBytes={} budget={}", estimate(), limit);
        }
        return isFitting;
    }

    /** Charges for the entries that a background task may create from this many bytes of log, if they fit. */
    public boolean tryChargeBatch(Use use, int logLength) {
        return tryCharge(use, Math.min(logLength / 2, limit / MIN_CENSUS_PARTS + 1));
    }

    private boolean fits(Use use, long bytes) {
        if (use == Use.STORAGE) {
            return !isExhausted && estimate() + bytes <= limit;
        }
        long sixteenth = limit / SIXTEENTHS;
        long ownBytes = bytes + (use == Use.GATEWAY ? gatewayBytes : clientBytes);
        if (exceedsGatewayShare(use, bytes)) {
            return false;
        }
        return estimate() + bytes <= limitWithReserve(use) || ownBytes < sixteenth * use.guaranteedSixteenths;
    }

    /** The most bytes that a charge could get at an empty broker. */
    public long limitWithReserve(Use use) {
        return limit + limit / SIXTEENTHS * use.reserveSixteenths;
    }

    /** Counts a rejection and returns the exception that describes it. */
    public RequestRejectedException reject(ErrorCode code, long bytes) {
        rejectionCount++;
        return new RequestRejectedException(
                code,
                "heap budget is exhausted, consume messages, close clients or delete destinations: usedBytes="
                        + estimate() + " neededBytes=" + bytes + " budget=" + limit + " setting=limits.heap");
    }

    /** Whether 90% of the budget is used. */
    public boolean isNear() {
        long nearLevel = limit - limit / 10;
        return (censusThreshold < 0 || estimate() >= nearLevel) && used() >= nearLevel;
    }

    /** Returns the usage in bytes, as recent as the census rate limit allows. */
    public long used() {
        refresh();
        return estimate();
    }

    public long limit() {
        return limit;
    }

    /** Returns the number of requests rejected since the broker started. */
    public long rejectionCount() {
        return rejectionCount;
    }

    /** Returns the usage in bytes according to the last census and the charges since. */
    public long estimate() {
        return counted + charged + memory.used();
    }

    private long reopenLevel() {
        return limit - limit / HYSTERESIS_PARTS;
    }

    private void refresh() {
        // The clock may be set back.
        if (Math.abs(clock.time() - censusMs) >= censusIntervalMs) {
            recount();
        }
    }

    private void recount() {
        Tally tally = new Tally();
        census.count(tally);
        counted = tally.bytes;
        clientBytes = tally.clientBytes;
        gatewayBytes = tally.gatewayBytes;
        charged = 0;
        censusThreshold = Math.max((limit - estimate()) / HEADROOM_PARTS, limit / MIN_CENSUS_PARTS);
        censusMs = clock.time();
        censusIntervalMs = tally.objectCount / OBJECTS_PER_MS;
        if (isExhausted && estimate() <= reopenLevel()) {
            isExhausted = false;
            LOGGER.info("heap budget has room again: usedBytes={} budget={}", estimate(), limit);
        }
    }
}
