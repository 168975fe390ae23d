package io.epona.protocol.row;

import java.util.Map;

/**
 * A record whose components are the columns of a report, or the members of a JSON object, in their order. A column has
 * the name of its component, so renaming a component changes the output; see {@link Column} and {@link Inline}.
 */
public interface Row {
    /** Returns a new, modifiable map of the values in column order. Nested rows become maps, also in lists and maps. */
    default Map<String, Object> toMap() {
        return RowType.of(getClass()).toMap(this);
    }
}
