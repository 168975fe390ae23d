package io.epona.jms.receive;

import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.ErrorCodeAndText;
import jakarta.jms.JMSException;
import javax.transaction.xa.XAException;

/** The operations of a connection that the components of a session need. Thread-safe. */
public interface SessionTransport {
    /** Returns the number of a new consumer. */
    int nextConsumer();

    /** Returns the number of a new request of a session. */
    int addRequest(int session);

    /** Routes the broker's frames for this consumer to it. */
    void add(ClientConsumer consumer);

    /** Stops routing frames to the consumer. */
    void remove(ClientConsumer consumer);

    ConsumerHistory consumerHistory();

    /** Whether a session has not been removed. */
    boolean isOpen(int session);

    /** Removes a session; a resume in progress stops waiting for it. */
    void remove(int session);

    /** Whether a socket to a broker is established, with all sessions resumed. */
    boolean isConnected();

    /** The protocol version negotiated on the current or last link; 0 before the first. */
    int protocolVersion();

    /** Whether the broker of the current or last link checks permissions on sends. */
    boolean checksSends();

    /** Returns the deadline for a close that starts now. */
    CloseDeadline closeDeadline();

    /** Logs and reports an error that no caller is waiting for, and that leaves the connection usable. */
    void report(ErrorCodeAndText warning);

    /** Logs and reports that the broker has closed a consumer. */
    void reportClosedConsumer(ErrorCodeAndText reason);

    /** Returns the broker's default transaction timeout in ms, 0 if it does not disclose it. Blocks. */
    long queryBranchTimeoutMs() throws JMSException, XAException;
}
