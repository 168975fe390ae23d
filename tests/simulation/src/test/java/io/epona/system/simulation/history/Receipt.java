package io.epona.system.simulation.history;

/**
 * One delivery to an application, which belongs to the work that would acknowledge it.
 *
 * @param isFlagged whether it says that it may be a redelivery
 */
record Receipt(SentMessage message, Reader reader, Work work, long step, boolean isFlagged) {}
