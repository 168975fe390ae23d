package io.epona.broker;

import io.epona.broker.MessageLedger.Source;
import io.epona.broker.SimulatedBranch.Phase;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Single-threaded simulation of the core with a test clock and disk. Clients connect, work, disconnect and resume, and
 * the broker crashes in between. After every step the clients' views must be consistent. A seed determines the whole
 * trial.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} as many as fit.
 */
class ResumeSimulationTest {
    private static final int SEED_COUNT = 200;
    private static final int STEPS = 3_000;
    private static final int CLIENTS = 4;

    /** Rounds without traffic after which the simulation counts as drained. */
    private static final int QUIET_ROUNDS = 20;

    @TestFactory
    Stream<DynamicTest> shouldKeepItsGuaranteesAcrossCrashesAndConnectionLosses() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(20, SEED_COUNT)), seed -> new Trial(seed).run());
    }

    private static final class Trial {
        private final Random random;
        private final MessageLedger ledger = new MessageLedger();
        private final SimulatedCore broker;
        private final List<SimulatedClient> clients = new ArrayList<>();
        private long clientCount;

        Trial(long seed) {
            random = new Random(seed);
            broker = new SimulatedCore(random);
        }

        void run() throws Exception {
            SimulatedClient.QUEUES.forEach(queue -> ledger.add(Source.queue(queue)));
            broker.start();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(newClient());
            }
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            clients.forEach(SimulatedClient::vanish);
            restart();
            broker.pass(2 * SimulatedCore.GRACE_MS);
            for (SimulatedBranch branch : ledger.undecided()) {
                decide(branch);
            }
            for (Source source : ledger.sources()) {
                ledger.checkRest(source, drain(source));
            }
        }

        private SimulatedClient newClient() {
            return new SimulatedClient(broker, ledger, random, ++clientCount);
        }

        private void step() throws Exception {
            int index = random.nextInt(CLIENTS);
            SimulatedClient client = clients.get(index);
            int chance = random.nextInt(1_000);
            if (chance < 2) {
                clients.forEach(SimulatedClient::loseBroker);
                restart();
            } else if (chance < 4) {
                client.vanish();
                clients.set(index, newClient());
            } else if (chance < 10) {
                client.lose();
            } else if (chance < 20) {
                broker.pass(random.nextInt(SimulatedCore.GRACE_MS));
            } else if (chance < 100) {
                broker.sync();
            } else if (!client.isConnected()) {
                if (chance < 300) {
                    client.connect();
                }
            } else if (chance < 400) {
                client.carry();
                broker.cycle();
            } else if (chance < 700) {
                client.read();
            } else {
                client.step();
            }
        }

        private void restart() throws Exception {
            if (random.nextInt(4) == 0) {
                broker.stop();
            } else {
                broker.crash();
            }
            broker.start();
        }

        /** Completes an abandoned branch, as a transaction manager would. */
        private void decide(SimulatedBranch branch) throws IOException {
            switch (branch.phase()) {
                case PREPARING -> branch.ask(Phase.ROLLING_BACK);
                case PREPARED -> branch.ask(random.nextBoolean() ? Phase.COMMITTING : Phase.ROLLING_BACK);
                case COMMITTING_AT_ONCE -> {
                    // It is no longer possible to know whether it was committed.
                    return;
                }
                default -> {
                    // The same request is repeated.
                }
            }
            for (WireClient.Frame frame : converse("", wire -> branch.writeComplete(wire, 1, 1))) {
                if (frame.template() == BranchResponseDecoder.TEMPLATE_ID) {
                    branch.onResponse(new BranchResponseDecoder()
                            .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                            .code());
                }
            }
        }

        private List<String> drain(Source source) throws IOException {
            List<String> texts = new ArrayList<>();
            List<WireClient.Frame> frames = converse(
                    source.clientId(),
                    wire -> wire.openConsumer(1, 1, source.source(), 1, new long[0][], 0)
                            .credit(1, Integer.MAX_VALUE));
            for (WireClient.Frame frame : frames) {
                if (frame.template() == DeliveryDecoder.TEMPLATE_ID) {
                    texts.add(WireClient.body(new DeliveryDecoder()
                            .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())));
                }
            }
            return texts;
        }

        /** Writes frames in a session of a new client. */
        private interface Words {
            void say(WireClient wire) throws IOException;
        }

        /** Returns all responses until the broker is idle. */
        private List<WireClient.Frame> converse(String clientId, Words words) throws IOException {
            SimulatedSocket socket = new SimulatedSocket(broker);
            socket.connect();
            WireClient wire = socket.client();
            wire.hello(Protocol.VERSION, ++clientCount, false, clientId, 10_000).openSession(1, clientCount);
            words.say(wire);
            List<WireClient.Frame> frames = new ArrayList<>();
            for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
                socket.carry();
                broker.pass(1);
                broker.sync();
                while (socket.nextSentMs() >= 0) {
                    quiet = 0;
                    frames.add(wire.read());
                    socket.onRead();
                }
            }
            socket.breakOff();
            broker.pass(2 * SimulatedCore.GRACE_MS);
            return frames;
        }
    }
}
