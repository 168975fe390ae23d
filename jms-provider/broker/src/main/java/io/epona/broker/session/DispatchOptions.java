package io.epona.broker.session;

/**
 * The options that affect dispatch to a consumer.
 *
 * @param priority consumers with a higher priority receive messages first
 * @param loads whether its deliveries are loaded into several sessions
 * @param reportsStarvation whether the client reports when its application waits for more messages before settling
 * @param isShortLived whether the client expects to replace it after one message
 */
public record DispatchOptions(
        int priority,
        boolean loads,
        boolean reportsStarvation,
        boolean acceptsBatches,
        boolean isRecallable,
        boolean isShortLived) {}
