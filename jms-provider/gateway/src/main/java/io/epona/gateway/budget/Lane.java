package io.epona.gateway.budget;

/**
 * Deliveries that share a part of a {@link DeliveryPool}, and wait in one line.
 *
 * @param source the queue, topic or shared subscription
 * @param isPrefetch whether their receivers have other messages to work on
 */
record Lane(String source, boolean isPrefetch) {
    /** For the output of a socket that has had no delivery. */
    static final Lane NONE = new Lane("", false);

    Lane sibling() {
        return new Lane(source, !isPrefetch);
    }
}
