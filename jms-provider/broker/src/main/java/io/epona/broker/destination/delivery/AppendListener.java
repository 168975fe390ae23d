package io.epona.broker.destination.delivery;

/** Notified of each new persistent message in the journal, in number order. Copies are not new. */
@FunctionalInterface
public interface AppendListener {
    /** @param destination the number of the message's queue or topic */
    void onAppended(int destination, long number, int length);
}
