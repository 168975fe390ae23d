package io.epona.jms.link;

import io.epona.jms.session.OutgoingFrame;

/** The client side of the authentication of one link. Event loop only. */
interface LoginHandshake {
    /** Is asked just before the secret, or the proof of it, is sent. */
    @FunctionalInterface
    interface Gate {
        /** Runs {@code send} now or later, unless the link is closed or has been given up. */
        void admit(FrameReader reader, String secret, Runnable send);
    }

    /** Returns the first frame of the link. */
    OutgoingFrame begin();

    void onChallenge(FrameReader reader, String challenge);

    void onAuthenticated(FrameReader reader, String serverFinal);
}
