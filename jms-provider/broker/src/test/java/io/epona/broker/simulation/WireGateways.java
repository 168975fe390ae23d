package io.epona.broker.simulation;

import io.epona.protocol.wire.CheckDestinationEncoder;
import io.epona.protocol.wire.DestinationCheckedDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.FailDeliveriesEncoder;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.DeliveryFailure;
import io.epona.testing.driver.GatewayDriver;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import java.util.List;

/** Performs the model's gateway operations as wire frames. */
final class WireGateways implements GatewayDriver {
    private final BrokerSimulation simulation;
    private final WireClients clients;

    WireGateways(BrokerSimulation simulation, WireClients clients) {
        this.simulation = simulation;
        this.clients = clients;
    }

    @Override
    public void fail(List<ObservedDelivery> deliveries, DeliveryFailure failure) {
        ObservedDelivery first = deliveries.getFirst();
        WireApplication client = simulation.ownerOf(first.consumer());
        FailDeliveriesEncoder frame = new FailDeliveriesEncoder()
                .wrapAndApplyHeader(client.wire.buffer(), 0, WireConnection.HEADER)
                .consumer(first.consumer())
                .deadLetter(WireConnection.flag(failure == DeliveryFailure.REJECTED))
                .released((short) 0)
                .lost(WireConnection.flag(failure == DeliveryFailure.LOST));
        if (failure == DeliveryFailure.LOST || simulation.broker.random().nextBoolean()) {
            // The range may include ids that were settled earlier.
            frame.rangesCount(1)
                    .next()
                    .from(first.tag())
                    .to(deliveries.getLast().tag());
        } else {
            FailDeliveriesEncoder.RangesEncoder ranges = frame.rangesCount(deliveries.size());
            deliveries.forEach(delivery -> ranges.next().from(delivery.tag()).to(delivery.tag()));
        }
        client.wire.write(frame.limit());
        client.forget(deliveries);
    }

    @Override
    public void disconnect(int client) {
        simulation.client(client).close(false);
        simulation.settle();
        simulation.replace(client);
    }

    @Override
    public BrokerResponse open(ModelConsumerSpec consumer, ModelSessionId session) {
        return clients.open(consumer, session);
    }

    @Override
    public BrokerResponse unsubscribe(int client, int owner, String subscription) {
        return clients.unsubscribe(client, owner, subscription);
    }

    @Override
    public boolean isTopic(int client, String name) {
        WireConnection.Frame frame =
                check(client, DestinationKind.NONE, name, false).accepted();
        return new DestinationCheckedDecoder()
                        .wrapAndApplyHeader(frame.buffer(), 0, frame.header())
                        .destinationKind()
                == DestinationKind.TOPIC;
    }

    @Override
    public BrokerResponse checkSend(int client, ModelDestinationName destination) {
        return check(client, WireMessages.kind(destination), destination.name(), true)
                .brokerResponse();
    }

    private WireConnection.Frame check(int client, DestinationKind kind, String name, boolean sends) {
        WireConnection wire = simulation.client(client).wire;
        return wire.ask(request -> new CheckDestinationEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .destinationKind(kind)
                .sends(WireConnection.flag(sends))
                .destination(name)
                .limit());
    }
}
