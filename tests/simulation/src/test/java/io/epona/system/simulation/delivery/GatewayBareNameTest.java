package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.transport.FrameLink;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.DeliveryFixture.GatewayClient;
import io.epona.system.simulation.GatewayProtocol;
import io.epona.system.simulation.gateway.ProtocolClient;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A send to a bare name follows another connection's earlier change, however late the core's frames are read. */
class GatewayBareNameTest {
    private static final String NAME = "prices";
    private static final long SETTLE_MS = 500;

    private final DeliveryFixture world = new DeliveryFixture();
    private final List<Runnable> heldWrites = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private boolean isHolding;
    private GatewayClient publisher;

    @AfterEach
    void stop() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectASendThatANewSubscriberWouldMiss(GatewayProtocol protocol) {
        world.run(() -> {
            connect(protocol);
            publish();

            isHolding = true;
            subscribe();
            publish();
            release();

            assertEquals(1, world.admin().queue(NAME).messages());
            publisher.wire().await(() -> !errors.isEmpty());
            assertTrue(errors.getFirst().contains("address is ambiguous"), errors.getFirst());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotLoseASendToATopicThatANewQueueHasReplaced(GatewayProtocol protocol) {
        world.run(() -> {
            world.admin().createTopic(NAME);
            connect(protocol);
            publish();

            isHolding = true;
            world.set(NAME, "kind", "queue");
            publish();
            release();

            assertEquals(1, world.admin().queue(NAME).messages());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCacheAKindThatChangedWhileItsResponseWasInTransit(GatewayProtocol protocol) {
        world.run(() -> {
            connect(protocol);
            publish("another");

            isHolding = true;
            publish();
            world.admin().setTopicProperties(NAME, true, Map.of("kind", "topic"));
            MessageConsumer subscriber = subscribe();
            publish();
            release();

            assertNotNull(subscriber.receive(SETTLE_MS));
        });
    }

    private void connect(GatewayProtocol protocol) throws IOException {
        world.gateways().wrapCoreLinks(this::holdable);
        publisher = world.connect(protocol);
        publisher.client().openSender(null);
    }

    private FrameLink holdable(FrameLink link) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (isHolding && method.getName().equals("writeAll")) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            } else if (isHolding && method.getName().equals("write")) {
                heldWrites.add(() -> link.write((ByteBuf) arguments[0]));
                return null;
            }
            return method.invoke(link, arguments);
        };
        return (FrameLink)
                Proxy.newProxyInstance(FrameLink.class.getClassLoader(), new Class<?>[] {FrameLink.class}, handler);
    }

    private void release() {
        isHolding = false;
        heldWrites.forEach(Runnable::run);
        pass(SETTLE_MS);
    }

    private MessageConsumer subscribe() throws JMSException {
        Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        return session.createConsumer(session.createTopic(NAME));
    }

    private void publish() throws IOException {
        publish(NAME);
    }

    private void publish(String name) throws IOException {
        publisher.client().send(new ProtocolClient.Message(name, true, Map.of(), new byte[1]), error -> {
            if (error != null) {
                errors.add(error);
            }
        });
        pass(SETTLE_MS);
    }
}
