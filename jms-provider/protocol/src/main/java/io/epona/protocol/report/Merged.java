package io.epona.protocol.report;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * How the shards' values of a column combine, in a {@linkplain ReportType.Sharding#MERGED merged} report. Without this
 * annotation numbers are added, and other columns take the first value that is not empty or false.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Merged {
    /** The column's rule. */
    Rule value();

    /** The ways to combine values. */
    enum Rule {
        /** Rows are merged if they are equal in all such columns. */
        KEY,
        SUM,
        /** For ages, for limits, and for what exists on every shard, such as a consumer. */
        MAX,
        MIN
    }
}
