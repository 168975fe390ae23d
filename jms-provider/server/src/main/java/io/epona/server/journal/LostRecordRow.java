package io.epona.server.journal;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.KeyValueFormat;
import java.util.List;

/**
 * A record that is lost to damage, and the consequence.
 *
 * @param message null unless the record contains a message
 * @param returning the removed messages that reappear
 */
record LostRecordRow(
        long position,
        boolean isIntact,
        String type,
        List<Long> messages,
        List<String> queues,
        @Inline ContainedMessage message,
        String consequence,
        @Column(omit = IF_EMPTY) List<Long> returning)
        implements Row {
    /** @param messageId null if the message has none, or cannot be decoded */
    record ContainedMessage(String messageId) implements Row {}

    String line() {
        return (isIntact ? "  intact, but lost with its group: " : "  damaged record, apparent content: ")
                + KeyValueFormat.of(this);
    }
}
