package io.epona.broker.session;

/**
 * A queue browser's request for its next page of messages.
 *
 * @param lastMessage the message number that ends the snapshot; 0 to take a new snapshot
 * @param priority the priority of the last message examined
 * @param afterMessage the number of the last message examined
 */
public record BrowseRequest(
        long request,
        int session,
        int messages,
        long bytes,
        long lastMessage,
        int priority,
        long afterMessage,
        String queue,
        String selector) {}
