package io.epona.system.simulation.idiom;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.users.Users;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Guards the round trips and fsyncs of each idiom, with a login and permissions. The manual has the same table. */
class IdiomCostTest {
    private static final int WARM_UP = 5;
    private static final int REPEATS = 12;
    private static final double TOLERANCE = 0.2;

    private interface Idiom {
        Coroutine.Body prepare(IdiomWorld world) throws JMSException;
    }

    @TestFactory
    Stream<DynamicTest> shouldWaitOnlyForWhatTheCallerCanObserve() throws IOException {
        Users users = IdiomWorld.logins();
        return Stream.of(
                costs("blocking send", 1, 1, users, Idioms::send),
                costs("forward and commit", 1, 1, users, Idioms::forwardAndCommit),
                costs("session per send", 1, 1, users, world -> Idioms.sessionPerSend(world, DeliveryMode.PERSISTENT)),
                costs(
                        "session per non-persistent send",
                        1,
                        0,
                        users,
                        world -> Idioms.sessionPerSend(world, DeliveryMode.NON_PERSISTENT)),
                costs("context per transaction", 1, 1, users, Idioms::contextPerTransaction),
                costs("connection per send, and TCP's handshake", 3 + 1, 1, Users.none(), Idioms::connectionPerSend),
                costs("the same with a login", 5 + 1, 1, users, Idioms::connectionPerSend),
                costs("consumer per message", 2, 1, users, Idioms::consumerPerMessage),
                costs("reply to a temporary queue", 3, 1, users, Idioms::replyToTemporaryQueue),
                costs("reply by correlation id", 3, 2, users, Idioms::replyByCorrelationId),
                costs("forward with XA", 2, 2, users, Idioms::forwardWithXa),
                costs("consumer per XA branch", 3, 2, users, Idioms::consumerPerBranch));
    }

    private static DynamicTest costs(String name, int roundTrips, int fsyncs, Users users, Idiom idiom) {
        return DynamicTest.dynamicTest(name, () -> {
            assertEquals(roundTrips, count(100, users, idiom, IdiomWorld::roundTrips), TOLERANCE, "round trips");
            // On a slow network, an acknowledgement is not left to wait for the next send's fsync.
            assertEquals(fsyncs, count(1, users, idiom, world -> world.broker().fsyncCount()), TOLERANCE, "fsyncs");
        });
    }

    private static double count(long roundTripMs, Users users, Idiom idiom, ToDoubleFunction<IdiomWorld> counter) {
        List<Double> readings = new ArrayList<>();
        try (IdiomWorld world = new IdiomWorld(roundTripMs, users)) {
            world.run(() -> {
                Coroutine.Body step = idiom.prepare(world);
                step.run();
                // The journal prepares its next segment after the first write.
                DeliveryFixture.pass(1_000);
                for (int i = 0; i <= WARM_UP + REPEATS; i++) {
                    step.run();
                    readings.add(counter.applyAsDouble(world));
                }
            });
        }
        return (readings.get(WARM_UP + REPEATS) - readings.get(WARM_UP)) / REPEATS;
    }
}
