package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue's only consumer is a connection consumer with one server session. */
class ConnectionConsumerOrderTest {
    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void shouldKeepTheOrderIfItMissesTheResponseToALoad(int loadLength) {
        world.run(() -> {
            Jobs.send(world, 30, 0);
            Connection consuming = world.connection(world.process(), "");
            Session session = consuming.createSession();
            List<String> received = new ArrayList<>();
            session.setMessageListener(message -> received.add(describe(message)));
            ServerSession only = new ServerSession() {
                @Override
                public Session getSession() {
                    if (received.size() == 10) {
                        world.sockets().forEach(socket -> socket.toClient().stall(VirtualScheduler.ms(200)));
                        List<SimulatedSocket> stalled = List.copyOf(world.sockets());
                        world.scheduler()
                                .after(
                                        VirtualScheduler.ms(100),
                                        () -> stalled.forEach(
                                                socket -> socket.toClient().reset(0)));
                    }
                    return session;
                }

                @Override
                public void start() {
                    session.run();
                }
            };

            consuming.createConnectionConsumer(session.createQueue(Jobs.NAME), null, () -> only, loadLength);
            pass(5_000);

            assertEquals(Jobs.unflagged(0, 30), received);
        });
    }

    /** The load has the first and the third delivery, and the second stays with the connection consumer. */
    @Test
    void shouldLeaveALoadWithItsSessionIfTheResponseHasArrived() {
        world.run(() -> {
            Connection consuming = world.connection(world.process(), "");
            Session session = consuming.createSession(Session.SESSION_TRANSACTED);
            List<String> received = new ArrayList<>();
            session.setMessageListener(Jobs.listener((_, job) -> {
                received.add(describe(job));
                if (received.size() == 1) {
                    world.cutOff(world.process(), 100);
                    pass(1_000);
                }
                session.commit();
            }));
            ServerSession only = new ServerSession() {
                @Override
                public Session getSession() {
                    pass(500);
                    return session;
                }

                @Override
                public void start() {
                    session.run();
                }
            };
            consuming.createConnectionConsumer(session.createQueue(Jobs.NAME), null, () -> only, 2);
            Session sending = world.session(Session.AUTO_ACKNOWLEDGE, "");

            for (int number = 0; number < 3; number++) {
                Message job = sending.createTextMessage(Integer.toString(number));
                job.setIntProperty("number", number);
                sending.createProducer(sending.createQueue(Jobs.NAME))
                        .send(job, DeliveryMode.PERSISTENT, number == 1 ? 1 : 9, 0);
            }
            pass(10_000);

            assertEquals(List.of("0#1", "2#1", "1#1"), received);
        });
    }
}
