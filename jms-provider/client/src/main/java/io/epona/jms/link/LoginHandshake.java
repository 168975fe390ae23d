package io.epona.jms.link;

import io.epona.jms.session.OutgoingFrame;

/** The client side of the authentication of one link. Event loop only. */
interface LoginHandshake {
    /** Is asked just before the secret, or the proof of it, is sent. */
    @FunctionalInterface
    interface Gate {
        /** Returns whether it may be sent. Otherwise the link is closed, or has been given up. */
        boolean admit(FrameReader reader, String secret);
    }

    /** Returns the first frame of the link. */
    OutgoingFrame begin();

    void onChallenge(FrameReader reader, String challenge);

    void onAuthenticated(FrameReader reader, String serverFinal);
}
