/**
 * The driver for Kafka's Java client. Its classes load only with that client's jars.
 *
 * <p>Start with {@link io.epona.perf.driver.kafka.KafkaBenchmarkDriver}.
 */
package io.epona.perf.driver.kafka;
