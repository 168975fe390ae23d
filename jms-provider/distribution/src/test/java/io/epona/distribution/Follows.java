package io.epona.distribution;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The test runs every command block of these sections of the manual, which {@link ManualSections} enforces. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Follows {
    /** Each as {@link io.epona.testing.ManualBlock#section}. */
    String[] value();
}
