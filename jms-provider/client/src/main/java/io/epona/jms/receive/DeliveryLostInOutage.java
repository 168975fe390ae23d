package io.epona.jms.receive;

/**
 * A delivery that the application has received and that may have gone to another consumer during an outage.
 *
 * @param wasAcknowledged whether the application had acknowledged it
 */
public record DeliveryLostInOutage(ClientConsumer consumer, long id, boolean wasAcknowledged) {
    public boolean isIn(AckRange range) {
        return range.consumer() == consumer && range.from() <= id && id <= range.to();
    }
}
