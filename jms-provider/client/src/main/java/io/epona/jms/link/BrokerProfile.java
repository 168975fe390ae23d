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
        return new BrokerProfile(
                welcome.brokerIncarnation(),
                welcome.protocolVersion(),
                welcome.checksSends() == 1,
                welcome.verifiesSender() == 1,
                welcome.countsUsage() == 1,
                (int) Math.min(Protocol.HIGHEST_MESSAGE_LIMIT, welcome.maxMessageLength()));
    }

    /** Returns why the client cannot use this broker; null if it can. */
    static ErrorCodeAndText mismatchOf(WelcomeDecoder welcome, boolean expectsShard) {
        int version = welcome.protocolVersion();
        if (version < Protocol.MIN_VERSION || version > Protocol.VERSION) {
            String problem = version < Protocol.MIN_VERSION
                    ? "broker is too old for this client, upgrade the broker"
                    : "broker is too new for this client, upgrade the client library";
            return new ErrorCodeAndText(
                    ErrorCode.UNSUPPORTED_VERSION,
                    problem + ": protocolVersion=" + version + " supported=" + Protocol.MIN_VERSION + "-"
                            + Protocol.VERSION);
        }
        return expectsShard && welcome.sharded() != 1 ? NO_LONGER_A_SHARD : null;
    }
}
