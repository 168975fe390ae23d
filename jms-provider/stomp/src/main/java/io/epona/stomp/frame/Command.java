package io.epona.stomp.frame;

/** The commands that a client can send. */
public enum Command {
    CONNECT,
    STOMP,
    SEND,
    SUBSCRIBE,
    UNSUBSCRIBE,
    ACK,
    NACK,
    BEGIN,
    COMMIT,
    ABORT,
    DISCONNECT;

    static Command parse(String line) {
        try {
            return valueOf(line);
        } catch (IllegalArgumentException _) {
            // The line is not quoted: after a wrong content-length, it is part of a body.
            throw StompException.malformed("unknown STOMP command: length=" + line.length());
        }
    }
}
