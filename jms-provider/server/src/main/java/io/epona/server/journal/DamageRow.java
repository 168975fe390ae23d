package io.epona.server.journal;

import io.epona.journal.JournalDamagedRange;
import io.epona.protocol.row.Row;
import io.epona.server.text.KeyValueFormat;
import java.util.Set;

/** The location and cause of damage, as all journal tools print it. */
record DamageRow(String file, long offset, long position, long endPosition, String reason) implements Row {
    static DamageRow of(JournalDamagedRange damage) {
        return of(damage, Set.of());
    }

    /** @param missing the file names of missing segments */
    static DamageRow of(JournalDamagedRange damage, Set<String> missing) {
        String reason = missing.contains(damage.file()) ? "segment is missing" : damage.reason();
        return new DamageRow(damage.file(), damage.offset(), damage.position(), damage.endPosition(), reason);
    }

    String line() {
        return "damaged: " + KeyValueFormat.of(this);
    }
}
