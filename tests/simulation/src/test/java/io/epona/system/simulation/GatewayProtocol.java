package io.epona.system.simulation;

import io.epona.system.simulation.gateway.AmqpClient;
import io.epona.system.simulation.gateway.ClientWire;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.gateway.StompClient;
import io.epona.system.simulation.world.VirtualScheduler;
import java.util.Locale;
import java.util.Random;

/** The protocols that gateways serve. */
public enum GatewayProtocol {
    STOMP(Feature.STOMP, 61_613),
    AMQP(Feature.AMQP, 5_672);

    private final Feature feature;
    private final int firstPort;

    GatewayProtocol(Feature feature, int firstPort) {
        this.feature = feature;
        this.firstPort = firstPort;
    }

    Feature feature() {
        return feature;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The port of a shard's first node; the second has the next. */
    int port(int shard) {
        return firstPort + 2 * shard;
    }

    /** For how long a client with this heartbeat interval may be silent. */
    long idleTimeoutNs(int heartbeatMs) {
        if (heartbeatMs == 0) {
            return Long.MAX_VALUE;
        }
        return VirtualScheduler.ms(this == STOMP ? 3L * heartbeatMs : 60_000);
    }

    /** @param isOld whether a STOMP client speaks version 1.1, which acknowledges by message id */
    ProtocolClient newClient(ClientWire wire, Random random, boolean isOld) {
        return this == STOMP ? new StompClient(wire, random, !isOld) : new AmqpClient(wire);
    }
}
