package io.epona.tools.inspect;

import io.epona.protocol.row.Row;
import java.util.List;

/** The fields of an effect, as a dump prints them. The records are in {@link EffectRows}. */
public interface EffectRow extends Row {
    /** The numbers of the messages that the effect refers to, possibly none. */
    default List<Long> messageNumbers() {
        return List.of();
    }

    /** The numbers of the queues and subscriptions that the effect refers to, possibly none. */
    default List<Long> queueNumbers() {
        return List.of();
    }
}
