/**
 * The porting layer that runs the Jakarta Messaging TCK against an embedded broker. Compiled only in the Maven profile
 * {@code tck}. JUnit starts {@link io.epona.tck.official.SuiteBroker}; the TCK uses
 * {@link io.epona.tck.official.SuiteObjects} on its test threads.
 */
package io.epona.tck.official;
