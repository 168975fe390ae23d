package io.epona.jms.send;

import io.epona.jms.receive.AckRange;
import java.util.List;

/** A send or commit whose outcome is not yet known; it is kept to be resent after a reconnect. */
sealed interface UnconfirmedSendOrCommit {
    /** The session sequence whose confirmation settles this entry. */
    long settledBy();

    /** A persistent message, or any message of a transaction, which its commit settles. */
    record Message(long settledBy, long sequence, boolean isTransacted, ResendBufferArena.MessageCopy copy)
            implements UnconfirmedSendOrCommit {}

    /** The commit of a transaction. */
    record Commit(long settledBy, int sendCount, List<AckRange> ranges) implements UnconfirmedSendOrCommit {}
}
