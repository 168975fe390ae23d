package io.epona.amqp.link;

import io.epona.amqp.message.AmqpToEpona;
import io.epona.amqp.message.EponaToAmqp;
import io.epona.gateway.core.CoreDelivery;
import io.epona.gateway.message.Address;
import io.epona.gateway.message.InvalidMessageException;
import java.time.InstantSource;

/** Converts the messages of all connections of a gateway, at the current time. */
public final class MessageConverter {
    private final AmqpToEpona inbound;
    private final EponaToAmqp outbound;
    private final InstantSource clock;

    /** @param clock for the times in messages */
    public MessageConverter(InstantSource clock, boolean hasUsers, boolean verifiesSenders) {
        this.inbound = new AmqpToEpona(verifiesSenders);
        this.outbound = new EponaToAmqp(hasUsers, verifiesSenders);
        this.clock = clock;
    }

    /** @param target null on the anonymous relay */
    byte[] toEpona(byte[] payload, Address target) throws InvalidMessageException {
        return inbound.convert(payload, target, clock.millis());
    }

    byte[] toAmqp(CoreDelivery delivery) throws InvalidMessageException {
        return outbound.convert(delivery.message(), delivery.deliveryCount(), clock.millis());
    }
}
