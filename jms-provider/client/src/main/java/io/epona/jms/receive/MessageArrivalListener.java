package io.epona.jms.receive;

/** Notified when a consumer may have a message to deliver, or will never have one again. */
@FunctionalInterface
public interface MessageArrivalListener {
    /** Called with the session lock held; the caller signals waiting threads afterwards. */
    void onArrival();
}
