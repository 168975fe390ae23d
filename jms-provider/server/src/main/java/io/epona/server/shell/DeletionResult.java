package io.epona.server.shell;

import io.epona.protocol.row.Row;

/**
 * The result of a deletion, for commands and HTTP routes alike.
 *
 * @param deleted the destination or subscription
 */
public record DeletionResult(String deleted, long droppedMessages) implements Row {}
