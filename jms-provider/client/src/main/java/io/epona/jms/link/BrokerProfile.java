package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.WelcomeDecoder;

/**
 * What a broker says about itself in the handshake.
 *
 * @param checksSends whether it checks permissions on sends
 * @param countsUsage whether the objects that the client creates may count against quotas
 */
record BrokerProfile(
        long incarnation,
        int protocolVersion,
        boolean checksSends,
        boolean verifiesSender,
        boolean countsUsage,
        int messageLimit) {
    /** Applies before the first handshake. */
    static final BrokerProfile UNKNOWN = new BrokerProfile(0, 0, false, false, true, Protocol.HIGHEST_MESSAGE_LIMIT);

    private static final ErrorCodeAndText NO_LONGER_A_SHARD = new ErrorCodeAndText(
            ErrorCode.WRONG_SHARD, "broker was a shard and has lost its data, restore it or run epona shards replace");

    static BrokerProfile of(WelcomeDecoder welcome) {
        int messageLimit = welcome.protocolVersion() >= Protocol.MESSAGE_LIMIT_VERSION
                ? (int) Math.min(Protocol.HIGHEST_MESSAGE_LIMIT, welcome.maxMessageLength())
                : Protocol.MAX_MESSAGE_LENGTH;
        return new BrokerProfile(
                welcome.brokerIncarnation(),
                welcome.protocolVersion(),
                welcome.checksSends() == 1,
                welcome.verifiesSender() == 1,
                welcome.protocolVersion() < Protocol.EARLY_REQUEST_VERSION || welcome.countsUsage() == 1,
                messageLimit);
    }

    /** Returns why the client cannot use this broker; null if it can. */
    static ErrorCodeAndText mismatchOf(WelcomeDecoder welcome, boolean hasShardMap, boolean expectsShard) {
        int minVersion = hasShardMap ? Protocol.SHARD_VERSION : Protocol.MIN_VERSION;
        if (welcome.protocolVersion() < minVersion || welcome.protocolVersion() > Protocol.VERSION) {
            return new ErrorCodeAndText(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "unsupported broker protocol version: version=" + welcome.protocolVersion() + " known=" + minVersion
                            + "-" + Protocol.VERSION);
        }
        return expectsShard && welcome.sharded() != 1 ? NO_LONGER_A_SHARD : null;
    }
}
