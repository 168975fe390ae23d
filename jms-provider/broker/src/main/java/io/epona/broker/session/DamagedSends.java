package io.epona.broker.session;

import io.epona.broker.agent.ViolationException;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects messages that fail their checksum on arrival. */
final class DamagedSends {
    private static final Logger LOGGER = LoggerFactory.getLogger(DamagedSends.class);

    private DamagedSends() {}

    /**
     * Ends the client's socket, so that it resumes and resends in order from this message on. A client keeps no copy of a
     * message that is never confirmed: that one is dropped, and the socket stays, so that the next ones are not lost with it.
     */
    static void reject(ClientSession session, long sequence, boolean isTransacted, StoredMessage message) {
        session.service.deliveries().traffic().onDamagedInTransit();
        if (sequence != 0 || isTransacted) {
            // The client counts attempts by this text, so it must not vary with the damage.
            throw new ViolationException(
                    ErrorCode.DAMAGED_IN_TRANSIT,
                    "sent message failed its checksum: session=" + session.number() + " sequence=" + sequence
                            + " checksum=" + Integer.toHexString(message.checksum()));
        }
        session.credit.use(message.length());
        session.credit.giveBack(message.length());
        LOGGER.warn(
                "non-persistent message failed its checksum and was dropped: client={} length={}",
                session.sender().name(),
                message.length());
    }
}
