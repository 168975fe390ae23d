package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.link.SharedClientResources;
import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.wire.SendDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An exception that escapes the client's own code is reported, on a real platform whose threads fail on demand. */
class ClientFailureTest {
    private final FakeBroker broker = new FakeBroker();
    private final FakeBroker otherBroker = new FakeBroker();
    private final List<ClientLoop> loops = new CopyOnWriteArrayList<>();
    private final List<String> reported = new CopyOnWriteArrayList<>();
    private final AtomicInteger refusedThreads = new AtomicInteger();
    private final ClientPlatform platform = (ClientPlatform)
            Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ClientPlatform.class}, this::invoke);
    private final EponaRuntime runtime = new EponaRuntime(new SharedClientResources(platform));

    private Object invoke(Object proxy, Method method, Object[] arguments) throws ReflectiveOperationException {
        if (List.of("offload", "newSharedThread").contains(method.getName()) && refusedThreads.getAndDecrement() > 0) {
            runOut();
        }
        Object result = method.invoke(ClientPlatform.SYSTEM, arguments);
        if (result instanceof ClientLoop loop) {
            loops.add(loop);
        }
        return result;
    }

    private static void runOut() {
        throw new OutOfMemoryError("planted");
    }

    private Connection connect() throws JMSException {
        Connection connection =
                new EponaConnectionFactory(broker.uri()).with(runtime).createConnection();
        connection.setExceptionListener(e -> reported.add(e.getErrorCode()));
        return connection;
    }

    @AfterEach
    void close() throws Exception {
        runtime.close();
        broker.close();
        otherBroker.close();
        Await.await(() -> loops.stream().allMatch(ClientLoop::isTerminated), "all loops end");
    }

    private void assertFails(Connection connection) {
        Await.await(() -> !reported.isEmpty(), "failure is reported");
        assertFalse(EponaJms.isConnected(connection));
        JMSException thrown = assertThrows(JMSException.class, connection::createSession);
        assertEquals("EPONA-1031", thrown.getErrorCode());
        assertEquals(List.of("EPONA-1031"), reported);
    }

    @ParameterizedTest
    @ValueSource(strings = {"task", "timer", "periodic timer"})
    void shouldFailTheConnectionAndReplaceTheLoop(String origin) throws Exception {
        Connection connection = connect();
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(session.createQueue("orders"));
        broker.ignore(SendDecoder.TEMPLATE_ID);
        CompletableFuture<JMSException> send =
                Await.start(() -> assertThrows(JMSException.class, () -> producer.send(session.createMessage())));
        broker.awaitCount("Send", 1);

        ClientLoop loop = loops.get(0);
        switch (origin) {
            case "task" -> loop.execute(ClientFailureTest::runOut);
            case "timer" -> loop.schedule(ClientFailureTest::runOut, 1, TimeUnit.MILLISECONDS);
            default -> loop.scheduleWithFixedDelay(ClientFailureTest::runOut, 0, 1, TimeUnit.HOURS);
        }

        assertFails(connection);
        assertEquals("EPONA-4003", Await.result(send).getErrorCode());
        Connection next = connect();
        connection.close();
        next.createSession();
        assertEquals(2, loops.size());
    }

    @Test
    void shouldFailAConnectionBeforeItsHandshake() throws Exception {
        Connection connection = connect();

        loops.get(0).execute(ClientFailureTest::runOut);

        assertFails(connection);
    }

    @Test
    void shouldFailOnlyTheConnectionWhoseListenerGetsNoThread() throws Exception {
        Connection bystander =
                new EponaConnectionFactory(otherBroker.uri()).with(runtime).createConnection();
        bystander.start();
        Connection connection = connect();
        Session session = connection.createSession();

        // The first attempts to report the failure get no thread either.
        refusedThreads.set(3);
        session.createConsumer(session.createQueue("orders")).setMessageListener(message -> {});

        assertFails(connection);
        assertTrue(EponaJms.isConnected(bystander));
    }
}
