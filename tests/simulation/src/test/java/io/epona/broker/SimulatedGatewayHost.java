package io.epona.broker;

import io.epona.broker.settings.Budgets;
import io.epona.broker.users.Users;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.protocol.transport.Transports;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/** Gives the simulation access to the broker's host of gateways and to their shares, which are no public API. */
public final class SimulatedGatewayHost {
    private final BrokerGateways gateways;
    private final GatewayShares shares;
    private final int messageSize;

    public SimulatedGatewayHost(
            GatewayPlatform platform,
            Transports.Endpoint core,
            Supplier<Users> users,
            long heapBudget,
            int messageSize,
            int gatewayCount) {
        this.gateways = new BrokerGateways(platform, () -> core, users);
        this.shares = GatewayShares.of(Budgets.UNLIMITED.withHeap(heapBudget), messageSize, gatewayCount, false);
        this.messageSize = messageSize;
    }

    public void start(String protocol, int port, boolean detachesOnAckTimeout) {
        GatewaySettings settings = new GatewaySettings(
                new InetSocketAddress("127.0.0.1", port),
                null,
                false,
                shares.socketLimit(),
                shares.bufferBytes(),
                messageSize,
                List.of(),
                IdleTimeouts.DEFAULT,
                detachesOnAckTimeout && protocol.equals(BrokerGateways.AMQP));
        try {
            gateways.start(protocol, settings);
        } catch (BrokerStartException e) {
            throw new AssertionError("gateway does not start: " + e, e);
        }
    }

    public void closePorts() {
        gateways.closePorts();
    }

    public void close() {
        gateways.close();
    }
}
