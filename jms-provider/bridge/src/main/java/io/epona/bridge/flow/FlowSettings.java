package io.epona.bridge.flow;

import io.epona.bridge.provider.Provider;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that all flows between two brokers share.
 *
 * @param name identifies the bridge across its incarnations; null to let the brokers' identities do that
 * @param guarantee null for the best one that suits the brokers
 * @param selector null for all messages
 * @param batchSize the maximum number of messages in a transaction
 * @param maxBodySize messages with a larger body are parked
 * @param renamesProperties whether to replace what makes a property's name invalid, instead of parking its message
 * @param movesDelayed whether the source has released delayed messages early, so that the target must delay them
 */
public record FlowSettings(
        Provider source,
        Provider target,
        String name,
        Guarantee guarantee,
        String selector,
        int batchSize,
        long maxBodySize,
        boolean renamesProperties,
        boolean movesDelayed) {
    /** Half of Epona's default duplicate window. */
    public static final int MAX_BATCH_SIZE = 10_000;

    private static final int HASH_LENGTH = 8;

    /** @throws IllegalArgumentException if a value is out of range, or the brokers cannot give the guarantee */
    public FlowSettings {
        if (guarantee == null) {
            guarantee = source.settings().isEpona() ? Guarantee.XA : Guarantee.DUPLICATE_ID;
        }
        if (!source.settings().isEpona() && !target.settings().isEpona()) {
            throw new IllegalArgumentException("source or target must be an Epona, without a class path");
        } else if (batchSize < 1 || batchSize > MAX_BATCH_SIZE) {
            throw new IllegalArgumentException(
                    "batch size is out of range: size=" + batchSize + " allowed=1.." + MAX_BATCH_SIZE);
        } else if (maxBodySize < 0) {
            throw new IllegalArgumentException("maximum body size is negative: size=" + maxBodySize);
        } else if (guarantee == Guarantee.DUPLICATE_ID && source.settings().isEpona()) {
            throw new IllegalArgumentException("guarantee duplicate-id is only for messages from another provider");
        } else if (guarantee == Guarantee.XA && !(source.hasXa() && target.hasXa())) {
            throw new IllegalArgumentException(
                    "connection factory has no XA: name an XAConnectionFactory, or accept duplicates with --guarantee at-least-once");
        } else if (movesDelayed && selector != null) {
            throw new IllegalArgumentException("--delayed would also release the messages that --selector leaves");
        } else if (movesDelayed && (source.lacksDeliveryDelay() || target.lacksDeliveryDelay())) {
            throw new IllegalArgumentException(
                    "--delayed does not work with ActiveMQ Classic: run epona bridge until the messages are due");
        }
    }

    /** A short id that reveals nothing of its parts. */
    static String hash(Object... parts) {
        try {
            byte[] text = Stream.of(parts)
                    .map(String::valueOf)
                    .collect(Collectors.joining("\n"))
                    .getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, HASH_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
