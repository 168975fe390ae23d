package io.epona.server.shell;

import io.epona.jms.admin.MessagesHandled;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.Map;

/**
 * The result of a bulk operation, for commands and HTTP routes alike.
 *
 * @param count one entry, whose key names the operation
 */
public record BulkOperationResult(@Inline Map<String, Long> count, long leftInFlight) implements Row {
    /** @param verb names the operation, such as {@code moved} */
    public static BulkOperationResult of(String verb, MessagesHandled handled) {
        return new BulkOperationResult(Map.of(verb, handled.count()), handled.leftInFlight());
    }
}
