package io.epona.broker.destination;

/** Observes the queues and topics after recovery. A listener must not change them. Event loop only. */
public interface DestinationListener {
    /** A queue or topic was created, or its origin or its properties have changed. */
    default void onDefined(int number) {}

    /** Something has happened that may change what this name means without a kind. */
    default void onKindInDoubt(String name) {}

    /** The same for any name. A destination's properties decide the kind of its dead-letter and expiry queues too. */
    default void onAllKindsInDoubt() {}
}
