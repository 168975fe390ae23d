/**
 * The driver for RocketMQ's remoting client. Its classes load only with that client's jars.
 *
 * <p>Start with {@link io.epona.perf.driver.rocketmq.RocketMqBenchmarkDriver}.
 */
package io.epona.perf.driver.rocketmq;
