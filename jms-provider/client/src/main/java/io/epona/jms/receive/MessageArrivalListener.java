package io.epona.jms.receive;

/** Notified when a consumer may have a message to deliver, or will never have one again. */
public interface MessageArrivalListener {
    /** Called with the session lock held; the caller signals waiting threads afterwards. */
    void onArrival();

    /** A number that grows with the calls of the session's message listeners. Lock held. */
    long listenerCalls();
}
