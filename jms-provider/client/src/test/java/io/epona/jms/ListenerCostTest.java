package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.session.ClientPlatform;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts how often a listener's thread returns to the session lock, by the signal that it gives each time. The
 * automatic modes are left out, since their count depends on when the event loop flushes.
 */
class ListenerCostTest {
    private static final int COUNT = 1_000;
    private static final int MIN_MESSAGES_PER_LOCK = 10;

    private final AtomicInteger signalCount = new AtomicInteger();
    private final AtomicInteger receivedCount = new AtomicInteger();

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private ClientPlatform countingPlatform() {
        return proxy(ClientPlatform.class, (platform, method, arguments) -> {
            Object result = method.invoke(ClientPlatform.SYSTEM, arguments);
            return result instanceof Condition condition ? counting(condition) : result;
        });
    }

    private Condition counting(Condition condition) {
        return proxy(Condition.class, (counted, method, arguments) -> {
            if (method.getName().equals("awaitNanos")) {
                return condition.awaitNanos((long) arguments[0]);
            }
            signalCount.incrementAndGet();
            return method.invoke(condition, arguments);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
    void shouldLockOnceForManyMessages(int mode) throws Exception {
        try (FakeBroker broker = new FakeBroker();
                EponaRuntime runtime = new EponaRuntime(new SharedClientResources(countingPlatform()));
                Connection connection =
                        new EponaConnectionFactory(broker.uri()).with(runtime).createConnection()) {
            MessageConsumer consumer = connection.createSession(mode).createConsumer(new EponaQueue("orders"));
            connection.start();
            byte[] message = FakeBroker.encoded("m");
            broker.peer()
                    .deliverTogether(LongStream.rangeClosed(1, COUNT)
                            .mapToObj(id -> new FakeBroker.FakeDelivery(1, id, id, 1, true, message))
                            .toList());
            // After this round trip, all have arrived.
            connection.createSession().close();
            signalCount.set(0);

            consumer.setMessageListener(each -> receivedCount.incrementAndGet());

            Await.await(() -> receivedCount.get() == COUNT, "all messages");
            assertTrue(signalCount.get() <= COUNT / MIN_MESSAGES_PER_LOCK, "signals=" + signalCount);
        }
    }
}
