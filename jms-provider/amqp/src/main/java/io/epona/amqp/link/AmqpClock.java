package io.epona.amqp.link;

/** The wall clock, for the times in messages. */
final class AmqpClock {
    private AmqpClock() {}

    static long nowMs() {
        return System.currentTimeMillis();
    }
}
