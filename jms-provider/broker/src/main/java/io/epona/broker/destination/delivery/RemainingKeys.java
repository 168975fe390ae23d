package io.epona.broker.destination.delivery;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * A source's report on one queue or subscription of a move. Queues without a report have nothing left there.
 *
 * @param keys the {@linkplain MovingKeys#keyOf keys} that the targets must go on holding
 * @param isBusy whether all its consumers are at work on the source, and so lose no time by the hold
 * @param lagMs the delay by an earlier move that its consumers have yet to make up for
 */
public record RemainingKeys(Set<Long> keys, boolean isBusy, long lagMs) {
    /** The keys of a queue that must be held whole. */
    public static final Set<Long> ALL = Set.of(MovingKeys.ANY_KEY);

    static final RemainingKeys NONE = new RemainingKeys(Set.of(), false, 0);

    /** More keys than these count as all. */
    public static final int MAX_KEYS = 8_000;

    private static final int FIXED_LENGTH = 2 * Long.BYTES + Byte.BYTES + Short.BYTES;

    public RemainingKeys {
        keys = keys.size() > MAX_KEYS || keys.contains(MovingKeys.ANY_KEY) ? ALL : keys;
    }

    /** Accepts each key whose messages may have to stay in order with those of the given keys. */
    public static LongPredicate orderedWith(Set<Long> keys) {
        boolean hasSender = keys.stream().anyMatch(MovingKeys::isOfSender);
        return key -> key == MovingKeys.ANY_KEY
                ? !keys.isEmpty()
                : keys.contains(key)
                        || keys.contains(MovingKeys.ANY_KEY)
                        || key == MovingKeys.ANY_SENDER && hasSender
                        || MovingKeys.isOfSender(key) && keys.contains(MovingKeys.ANY_SENDER);
    }

    /** Combines the reports of two sources, or of two queues with the same id. */
    public RemainingKeys and(RemainingKeys other) {
        Set<Long> both = new HashSet<>(keys);
        both.addAll(other.keys);
        return new RemainingKeys(both, isBusy && other.isBusy, Math.max(lagMs, other.lagMs));
    }

    /** Encodes this report alone. */
    public byte[] encode(long queueId) {
        return encode(Map.of(queueId, this), Integer.MAX_VALUE);
    }

    /**
     * Encodes reports by the ids of their queues. The result is empty, which releases nothing, if it would be too long.
     */
    public static byte[] encode(Map<Long, RemainingKeys> reports, int maxLength) {
        long length = Integer.BYTES;
        for (RemainingKeys report : reports.values()) {
            length += FIXED_LENGTH + (long) Long.BYTES * report.keys.size();
        }
        if (length > maxLength) {
            return new byte[0];
        }
        ByteBuffer buffer = ByteBuffer.allocate((int) length).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(reports.size());
        reports.forEach((id, report) -> {
            buffer.putLong(id).putLong(report.lagMs).put((byte) (report.isBusy ? 1 : 0));
            buffer.putShort((short) report.keys.size());
            report.keys.forEach(buffer::putLong);
        });
        return buffer.array();
    }

    /** @throws RequestRejectedException if the content is truncated */
    public static Map<Long, RemainingKeys> decode(byte[] content) throws RequestRejectedException {
        ByteBuffer buffer = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        Map<Long, RemainingKeys> reports = new HashMap<>();
        try {
            for (long left = Integer.toUnsignedLong(buffer.getInt()); left > 0; left--) {
                long id = buffer.getLong();
                long lagMs = Math.max(0, Math.min(buffer.getLong(), Integer.MAX_VALUE));
                boolean isBusy = buffer.get() != 0;
                Set<Long> keys = new HashSet<>();
                for (int count = Short.toUnsignedInt(buffer.getShort()); count > 0; count--) {
                    keys.add(buffer.getLong());
                }
                reports.put(id, new RemainingKeys(keys, isBusy, lagMs));
            }
        } catch (BufferUnderflowException _) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "remaining keys are truncated: length=" + content.length);
        }
        return reports;
    }
}
