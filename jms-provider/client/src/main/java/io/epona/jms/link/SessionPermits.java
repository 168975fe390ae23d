package io.epona.jms.link;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;

/**
 * The sessions that the broker has admitted in advance on the current link, and whose opening need not be awaited.
 * Event loop only.
 */
final class SessionPermits {
    private int count;
    private long retentionMs;

    void onWelcome(WelcomeDecoder welcome) {
        count = welcome.protocolVersion() >= Protocol.EARLY_REQUEST_VERSION ? welcome.sessionPermits() : 0;
        retentionMs = welcome.retentionMs();
    }

    void onOpened(SessionOpenedDecoder opened) {
        count +=
                opened.sessionPermits() == SessionOpenedDecoder.sessionPermitsNullValue() ? 0 : opened.sessionPermits();
    }

    /** Opens a new session on the link: early, if there is a permit and the connection is not resuming. */
    void open(SessionEventHandler session, boolean isResuming) {
        if (count == 0 || isResuming) {
            session.onLink(true);
        } else if (session.openEarly(retentionMs)) {
            count--;
        }
    }
}
