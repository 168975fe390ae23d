package io.epona.protocol.row;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Overrides the defaults for a component of a {@link Row}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Column {
    /** The name in the output, if it differs from that of the component. */
    String value() default "";

    /** The values that the row's map leaves out. */
    Omit omit() default Omit.NEVER;

    /** The values for which a column is left out. */
    enum Omit {
        NEVER,
        IF_NULL,
        /** Null, false, zero, and an empty text, collection or map. */
        IF_EMPTY
    }
}
