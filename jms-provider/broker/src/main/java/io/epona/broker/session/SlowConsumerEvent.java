package io.epona.broker.session;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timestamp;

/** JFR event for a consumer that holds others up. */
@Name("epona.SlowConsumer")
@Label("Slow Consumer")
@Category("Epona")
@Description(
        "A consumer has not acknowledged any of its messages for 30 seconds while others wait; emitted with each heartbeat")
@StackTrace(false)
public final class SlowConsumerEvent extends Event {
    @Label("Destination")
    private String destination;

    @Label("Client")
    private String client;

    @Label("Address")
    private String address;

    @Label("Unacknowledged")
    private long unacknowledged;

    @Label("Last Acknowledged")
    @Timestamp(Timestamp.MILLISECONDS_SINCE_EPOCH)
    private long lastAcknowledged;

    /** Emits an event for each slow consumer of the connection. */
    public static void emitFor(BrokerConnection connection, long nowMs) {
        for (BrokerConsumer consumer : connection.consumers().all()) {
            SlowConsumerEvent event = new SlowConsumerEvent();
            if (event.shouldCommit() && consumer.isSlow(nowMs)) {
                event.destination = consumer.queue().fullName().uri();
                event.client = connection.name();
                event.address = connection.address();
                event.unacknowledged = consumer.unacknowledgedCount();
                event.lastAcknowledged = consumer.acknowledgedMs(nowMs);
                event.commit();
            }
        }
    }
}
