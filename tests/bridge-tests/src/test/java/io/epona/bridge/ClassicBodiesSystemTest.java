package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.File;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.util.ByteSequence;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bodies of which Classic's JMS client shows only a part. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Full
class ClassicBodiesSystemTest {
    /** A whole int, and half of another. */
    private static final byte[] TRUNCATED = {5, 0, 0, 0, 7, 5, 0, 0};

    private Path directory;
    private BrokerPair pair;

    /** Hides the factory of Classic 5, a client for JMS 1.1, behind a class that the bridge does not know. */
    public static class WrappingContextFactory implements InitialContextFactory {
        @Override
        public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
            ClassLoader loader = getClass().getClassLoader();
            try {
                Object real = loader.loadClass("org.apache.activemq.ActiveMQConnectionFactory")
                        .getConstructor(String.class)
                        .newInstance(environment.get(Context.PROVIDER_URL));
                Object wrapper = wrap(real, loader.loadClass("javax.jms.ConnectionFactory"));
                return (Context) Proxy.newProxyInstance(loader, new Class<?>[] {Context.class}, (_, _, _) -> wrapper);
            } catch (ReflectiveOperationException e) {
                throw new NamingException(e.toString());
            }
        }

        Object wrap(Object real, Class<?> type) throws ReflectiveOperationException {
            return Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (_, method, arguments) -> method.invoke(real, arguments));
        }
    }

    /** Also hides the messages, and gives those with content a class of their own, as for a proprietary type. */
    public static class UnknownContextFactory extends WrappingContextFactory {
        private final Map<Object, Object> originals = Collections.synchronizedMap(new IdentityHashMap<>());

        @Override
        Object wrap(Object real, Class<?> type) throws ReflectiveOperationException {
            if (real == null || !type.getName().matches("javax.jms.(Connection(Factory)?|Session|Message.*)")) {
                return real;
            }
            boolean hasContent = type.getSimpleName().equals("Message")
                    && real.getClass().getMethod("getContent").invoke(real) != null;
            Object wrapper = Proxy.newProxyInstance(
                    type.getClassLoader(), interfacesOf(type, hasContent), (_, method, arguments) -> {
                        if (arguments != null) {
                            arguments[0] = originals.getOrDefault(arguments[0], arguments[0]);
                        }
                        return wrap(method.invoke(real, arguments), method.getReturnType());
                    });
            originals.put(wrapper, real);
            return wrapper;
        }

        Class<?>[] interfacesOf(Class<?> type, boolean hasContent) {
            return hasContent ? new Class<?>[] {type, Cloneable.class} : new Class<?>[] {type};
        }
    }

    /** Gives the messages with content the same class as those without. */
    public static final class OpaqueContextFactory extends UnknownContextFactory {
        @Override
        Class<?>[] interfacesOf(Class<?> type, boolean hasContent) {
            return new Class<?>[] {type};
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        pair = new BrokerPair(Peer.CLASSIC, directory);
        pair.process.awaitReady();
    }

    @AfterAll
    void stop() {
        pair.close();
    }

    private List<String> wrappedJms11(Class<?> factory) throws Exception {
        Path jndi = Files.writeString(
                directory.resolve("jndi.properties"),
                "java.naming.factory.initial=" + factory.getName() + "\njava.naming.provider.url="
                        + Peer.url(pair.port));
        String classPath = "target/test-classes" + File.pathSeparator + "target/classic5";
        return List.of("--from-jndi", jndi.toString(), "--from-classpath", classPath, "--to", pair.epona.uri());
    }

    private static Message withContent(Message message, byte[] content) {
        ((ActiveMQMessage) message).setContent(new ByteSequence(content));
        return message;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldParkATruncatedStreamAndMoveTheBodyOfAPlainMessage(boolean isWrapped) throws Exception {
        String queue = "bodies." + isWrapped;
        try (Connection connection = pair.peerFactory().createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            producer.send(withContent(session.createStreamMessage(), TRUNCATED));
            producer.send(withContent(session.createMessage(), new byte[] {1, 2}));
            producer.send(session.createMessage());
            producer.send(withContent(session.createStreamMessage(), new byte[] {5, 0, 0, 0, 7}));

            Migrate.run(isWrapped ? wrappedJms11(WrappingContextFactory.class) : pair.inwards(), "queue://" + queue)
                    .expect(4, "moved=3 parked=1 left=0");

            ActiveMQMessage parked = (ActiveMQMessage) session.createConsumer(session.createQueue("PARKED." + queue))
                    .receive(Await.TIMEOUT_MS);
            parked.getContent().compact();
            assertArrayEquals(TRUNCATED, parked.getContent().getData());
        }
        try (JMSContext context = pair.eponaFactory().createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            assertArrayEquals(new byte[] {1, 2}, consumer.receiveBody(byte[].class, Await.TIMEOUT_MS));
            assertFalse(consumer.receive(Await.TIMEOUT_MS) instanceof BytesMessage);
        }
    }

    @Test
    void shouldMoveOnlyThePlainMessageOfAnUnknownJms11Client() throws Exception {
        try (Connection connection = pair.peerFactory().createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue("unknown"));
            producer.send(withContent(session.createMessage(), new byte[] {1, 2}));
            producer.send(session.createMessage());

            Migrate.run(wrappedJms11(UnknownContextFactory.class), "--assume-no-body", "queue://unknown")
                    .expect(4, "moved=1 parked=1 left=0");

            ActiveMQMessage parked = (ActiveMQMessage) session.createConsumer(session.createQueue("PARKED.unknown"))
                    .receive(Await.TIMEOUT_MS);
            String reason = parked.getStringProperty("EponaBridgeParkReason");
            assertTrue(reason.contains("may have a body that JMS 1.1 cannot read"), reason);
            parked.getContent().compact();
            assertArrayEquals(new byte[] {1, 2}, parked.getContent().getData());
        }
    }

    @Test
    void shouldParkABodyThatAJms11ClientHidesInAPlainMessage() throws Exception {
        try (Connection connection = pair.peerFactory().createConnection()) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue("hidden"));
            producer.send(withContent(session.createMessage(), new byte[] {1, 2}));
        }

        Migrate.run(wrappedJms11(OpaqueContextFactory.class), "queue://hidden").expect(4, "moved=0 parked=1 left=0");
    }

    @Test
    void shouldMoveAllDataSectionsOfAnAmqpMessage() throws Exception {
        try (AmqpLink sender = new AmqpLink(pair.port, "sections", true)) {
            sender.send(AmqpLink.encode(new Data(new Binary(new byte[] {1})), new Data(new Binary(new byte[] {2}))));
        }

        Migrate.run(pair.inwards(), "queue://sections").expect(0, "moved=1");

        try (JMSContext context = pair.eponaFactory().createContext()) {
            assertArrayEquals(
                    new byte[] {1, 2},
                    context.createConsumer(context.createQueue("sections"))
                            .receiveBody(byte[].class, Await.TIMEOUT_MS));
        }
    }
}
