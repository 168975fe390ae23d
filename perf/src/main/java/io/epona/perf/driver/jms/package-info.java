/**
 * The driver for any JMS provider. It supports every workload, and uses only {@code jakarta.jms}.
 *
 * <p>Start with {@link io.epona.perf.driver.jms.JmsBenchmarkDriver}.
 */
package io.epona.perf.driver.jms;
