package io.epona.protocol.row;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Exports a column as a Prometheus metric. A boolean, and text that is not empty, count as 1. Names are documented and
 * stable.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Metric {
    /**
     * The name without the prefix of its row. It is a counter if it ends in {@code _total}. If it ends in
     * {@code _seconds} or {@code _seconds_total}, the column is in milliseconds.
     */
    String name();

    /** The description, which the manual repeats. */
    String help();
}
