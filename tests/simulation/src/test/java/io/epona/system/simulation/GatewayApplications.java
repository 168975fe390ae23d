package io.epona.system.simulation;

import io.epona.system.simulation.gateway.ClientWire;
import io.epona.system.simulation.world.BlockingSocket;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedGateways;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.ProductionConditions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Runs the STOMP and AMQP applications of a scenario, reconnects them, and keeps their connections for the checks. */
final class GatewayApplications {
    private static final long RETRY_NS = VirtualScheduler.ms(400);
    /** Longer than a gateway's idle timeout and the time that it waits for blocked sends. */
    private static final long RELEASE_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int LARGE_SENDERS = 4;

    private final Workload workload;
    private final Scenario scenario;
    private final Random random;
    private final SimulatedNetwork network;

    /** By the port of their broker's first node. */
    private final Map<Integer, SimulatedGateways> installed = new HashMap<>();

    private final Map<GatewayWorker, Coroutine> threads = new LinkedHashMap<>();
    private final List<GatewayConnection> connections = new ArrayList<>();

    GatewayApplications(Workload workload, SimulatedNetwork network) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.random = workload.random;
        this.network = network;
    }

    /** Gives a broker the scenario's gateways. */
    void install(SimulatedBroker broker, int shard, int siteOffset) {
        Map<String, Integer> ports = new LinkedHashMap<>();
        scenario.protocols().forEach(protocol -> ports.put(protocol.label(), protocol.port(shard) + siteOffset));
        boolean isTight = scenario.has(Feature.SMALL_HEAP) || scenario.has(Feature.LARGE_SENDERS);
        SimulatedGateways gateways = new SimulatedGateways(
                workload.scheduler,
                network,
                ports,
                isTight ? Scenario.MIB : ProductionConditions.HEAP_BUDGET,
                Scenario.MESSAGE_SIZE_LIMIT);
        // Half of the scenarios have the setting.
        gateways.setDetachOnAckTimeout(scenario.features().size() % 2 == 0);
        installed.put(Scenario.port(shard) + siteOffset, gateways);
        broker.host(gateways);
    }

    /** Starts the producers, and the workers for the jobs. */
    void start(List<ClientMachine> machines) {
        for (GatewayProtocol protocol : scenario.protocols()) {
            start(Scenario.oneOf(random, machines), protocol, GatewayProducer.ordinary(workload));
        }
        if (scenario.has(Feature.LARGE_SENDERS)) {
            GatewayProtocol protocol = drawProtocol();
            for (int i = 0; i < LARGE_SENDERS; i++) {
                start(Scenario.oneOf(random, machines), protocol, GatewayProducer.ofOneLargeMessage(workload));
            }
        }
        for (int left = scenario.has(Feature.JOBS) ? 1 + random.nextInt(2) : 0; left > 0; left--) {
            start(Scenario.oneOf(random, machines), drawProtocol(), new GatewayConsumer(workload, Source.JOBS));
        }
    }

    /** Starts a consumer in place of a JMS one, in half of the cases in which a gateway can serve the source. */
    boolean mayTakeOver(Source source, ClientMachine machine) {
        boolean isTaken =
                !scenario.protocols().isEmpty() && workload.placement.shardOf(source) >= 0 && random.nextBoolean();
        if (isTaken) {
            start(machine, drawProtocol(), new GatewayConsumer(workload, source));
        }
        return isTaken;
    }

    private GatewayProtocol drawProtocol() {
        return Scenario.oneOf(random, scenario.protocols());
    }

    private void start(ClientMachine machine, GatewayProtocol protocol, GatewayWorker worker) {
        String name = protocol.label() + threads.size();
        boolean isOld = random.nextBoolean();
        machine.run(process -> {
            workload.observer.trace("start " + name + " " + worker);
            threads.put(worker, Coroutine.start(process, name, () -> {
                while (!worker.isDone()) {
                    runConnection(worker, protocol, isOld, machine.path(), process);
                }
            }));
        });
    }

    private void runConnection(
            GatewayWorker worker, GatewayProtocol protocol, boolean isOld, NetworkPath path, SimulatedProcess process) {
        GatewayConnection connection = null;
        try {
            int siteOffset = workload.uses(Feature.STANDBY, 2) ? Scenario.SECOND_SITE : 0;
            int node = scenario.has(Feature.CLUSTER) && siteOffset == 0 ? random.nextInt(2) : 0;
            // A move may change the worker's shard while it connects.
            int shard = worker.shard();
            BlockingSocket socket = network.connect(path, process, protocol.port(shard) + siteOffset + node);
            long silenceNs =
                    scenario.isHealthy() ? ClientWire.FOREVER_NS : VirtualScheduler.ms(3L * scenario.heartbeatMs());
            ClientWire wire = new ClientWire(socket, workload.scheduler, silenceNs);
            connection = new GatewayConnection(
                    workload,
                    protocol,
                    protocol.newClient(wire, random, isOld),
                    wire,
                    installed.get(Scenario.port(shard) + siteOffset).sideOf(socket.socket()));
            connections.add(connection);
            connection.open(worker.login());
            worker.work(connection);
        } catch (IOException e) {
            if (connection != null) {
                connection.onFailed(e);
            }
            Coroutine.delay(random.nextLong(RETRY_NS));
        }
    }

    /** The thread of a producer that has not ended. */
    Optional<Coroutine> busyProducer() {
        return busyThread(GatewayProducer.class);
    }

    /** The thread of any worker that has not ended. */
    Optional<Coroutine> busyWorker() {
        return busyThread(GatewayWorker.class);
    }

    private Optional<Coroutine> busyThread(Class<? extends GatewayWorker> type) {
        for (Map.Entry<GatewayWorker, Coroutine> each : threads.entrySet()) {
            if (type.isInstance(each.getKey())
                    && !(each.getValue().isOver() && each.getKey().isDone())) {
                return Optional.of(each.getValue());
            }
        }
        return Optional.empty();
    }

    /** Runs until the gateways have finished with the connections that are closed or broken by now. */
    void awaitLostConnections() {
        for (GatewayConnection lost :
                connections.stream().filter(GatewayConnection::isLost).toList()) {
            if (!workload.scheduler.runUntil(lost::isReleased, RELEASE_TIMEOUT_NS)) {
                throw new AssertionError("gateway keeps a lost connection: " + lost);
            }
        }
    }

    /** Completes the history with what is known about the frames that have had no response. Call at the end. */
    void resolvePending() {
        connections.forEach(GatewayConnection::resolvePending);
    }
}
