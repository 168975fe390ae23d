package io.epona.protocol.shard;

/** A change that has destroyed or replaced a definition. The journal stores the ordinal, and reports the name. */
public enum DefinitionChange {
    /** A destination's properties were set or removed. */
    PROPERTIES_SET,
    /** A subscription was deleted or redefined, or a destination was deleted provided that it was unused. */
    DELETED,
    /** A destination was deleted with its messages. */
    DELETED_BY_FORCE
}
