package io.epona.server.message;

import io.epona.jms.admin.DeadLettersReturned;
import io.epona.protocol.row.Row;

/** The result of returning dead letters, for the command and the HTTP route alike. */
public record DeadLetterReturnRow(long returned, long leftInFlight, long leftWithoutOrigin) implements Row {
    public static DeadLetterReturnRow of(DeadLettersReturned result) {
        return new DeadLetterReturnRow(result.count(), result.leftInFlight(), result.leftWithoutOrigin());
    }
}
