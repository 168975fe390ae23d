package io.epona.jms.link;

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
        count = welcome.sessionPermits();
        retentionMs = welcome.retentionMs();
    }

    void onOpened(SessionOpenedDecoder opened) {
        count += opened.sessionPermits();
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
