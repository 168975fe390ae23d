package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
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
     * @param brokerVersion 0 for a shard that was never reached. It counts as the oldest version that the handshake accepts from a
     *     shard, so the request waits and fails as for any unreachable shard.
     */
    public boolean isMetBy(int brokerVersion) {
        return (brokerVersion == 0 ? Protocol.SHARD_VERSION : brokerVersion) >= version;
    }

    /** @throws JMSException with the code of {@link ErrorCode#NOT_SUPPORTED} if the broker is too old */
    public void require(int brokerVersion) throws JMSException {
        if (!isMetBy(brokerVersion)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    rejection == null
                            ? "broker is too old for this operation: protocolVersion=" + brokerVersion + " wanted="
                                    + version
                            : rejection + ": protocolVersion=" + brokerVersion);
        }
    }
}
