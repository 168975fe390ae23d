package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import jakarta.jms.JMSException;

/**
 * The first version of the wire protocol that has a request.
 *
 * @param rejection the text of the error for an older broker; null for the general one
 */
public record MinVersion(int version, String rejection) {
    /** For a request that every supported broker has. */
    public static final MinVersion ANY = of(Protocol.MIN_VERSION);

    /** With the general error for an older broker. */
    public static MinVersion of(int version) {
        return new MinVersion(version, null);
    }

    /**
     * Whether a broker of this protocol version has the request.
     *
     * @param brokerVersion 0 for a shard that was never reached. It counts as the oldest version that the handshake
     *     accepts from a shard, so the request waits and fails as for any unreachable shard.
     */
    public boolean isMetBy(int brokerVersion) {
        return (brokerVersion == 0 ? Protocol.SHARD_VERSION : brokerVersion) >= version;
    }

    /** @throws JMSException with the code of {@link ErrorCode#NOT_SUPPORTED} if the broker is too old */
    public void require(int brokerVersion) throws JMSException {
        if (!isMetBy(brokerVersion)) {
            throw JmsExceptionFactory.of(ErrorCode.NOT_SUPPORTED, describe(brokerVersion));
        }
    }

    /**
     * Why a pending request must not be sent after a reconnect, which may have led to an older node; null if it may.
     *
     * @param isInDoubt whether the former broker may have executed it
     */
    ErrorCodeAndText refusalOfReplay(int brokerVersion, boolean isInDoubt) {
        String doubt = isInDoubt ? "request may have taken effect before a reconnect, and now the " : "";
        return isMetBy(brokerVersion)
                ? null
                : new ErrorCodeAndText(ErrorCode.NOT_SUPPORTED, doubt + describe(brokerVersion));
    }

    private String describe(int brokerVersion) {
        return rejection == null
                ? "broker is too old for this operation: protocolVersion=" + brokerVersion + " wanted=" + version
                : rejection + ": protocolVersion=" + brokerVersion;
    }
}
