package io.epona.amqp.link;

import io.epona.amqp.message.AmqpToEpona;
import io.epona.amqp.message.EponaToAmqp;
import io.epona.amqp.message.Payload;
import io.epona.amqp.message.ScratchBuffer;
import io.epona.gateway.core.CoreDelivery;
import io.epona.gateway.message.Address;
import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;
import java.time.InstantSource;

/** Converts the messages of all connections of a gateway, at the current time. */
public final class MessageConverter {
    private final AmqpToEpona inbound;
    private final EponaToAmqp outbound;
    private final InstantSource clock;
    private final ScratchBuffer scratch = new ScratchBuffer();

    /** @param clock for the times in messages */
    public MessageConverter(InstantSource clock, boolean hasUsers, boolean verifiesSenders) {
        this.inbound = new AmqpToEpona(verifiesSenders);
        this.outbound = new EponaToAmqp(hasUsers, verifiesSenders);
        this.clock = clock;
    }

    /** For joining the frames of a message. */
    ScratchBuffer scratch() {
        return scratch;
    }

    /** @param target null on the anonymous relay */
    byte[] toEpona(ByteBuffer payload, Address target) throws InvalidMessageException {
        return inbound.convert(payload, target, clock.millis());
    }

    Payload toAmqp(CoreDelivery delivery) throws InvalidMessageException {
        return outbound.convert(delivery.message(), delivery.deliveryCount(), clock.millis());
    }
}
