/**
 * The driver for RabbitMQ's AMQP 0-9-1 client. Its classes load only with that client's jars.
 *
 * <p>Start with {@link io.epona.perf.driver.rabbitmq.RabbitMqBenchmarkDriver}.
 */
package io.epona.perf.driver.rabbitmq;
