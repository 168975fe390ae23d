package io.epona.spring;

import static io.epona.spring.TestApplication.TIMEOUT;
import static io.epona.spring.TestApplication.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TemporaryQueue;
import java.util.Collections;
import java.util.Enumeration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

/** ActiveMQ idioms under Spring Boot. */
class IdiomsTest {
    private static DefaultMessageListenerContainer container(ApplicationContext context, String id) {
        return (DefaultMessageListenerContainer)
                context.getBean(JmsListenerEndpointRegistry.class).getListenerContainer(id);
    }

    static final class Booking {
        private final JmsTemplate template;

        Booking(JmsTemplate template) {
            this.template = template;
        }

        @JmsListener(id = "booking", destination = "requests")
        String book(Message request) throws JMSException {
            template.send("bookings", session -> {
                Message booking = session.createTextMessage(request.getBody(String.class));
                for (Object name : Collections.list((Enumeration<?>) request.getPropertyNames())) {
                    booking.setObjectProperty((String) name, request.getObjectProperty((String) name));
                }
                return booking;
            });
            return "booked";
        }
    }

    @Test
    void shouldServeARequestOnceWhoseRequesterHasGone() throws JMSException {
        try (var context = TestApplication.with("spring.jms.listener.auto-startup=false")
                        .and(Booking.class)
                        .start();
                JMSContext requester = new EponaConnectionFactory(
                                context.getBean(EponaBroker.class).vmUri())
                        .createContext()) {
            TemporaryQueue gone = requester.createTemporaryQueue();
            TemporaryQueue waiting = requester.createTemporaryQueue();
            requester.createProducer().setJMSReplyTo(gone).send(requester.createQueue("requests"), "late");
            requester.createProducer().setJMSReplyTo(waiting).send(requester.createQueue("requests"), "in time");
            gone.delete();

            container(context, "booking").start();

            assertEquals("booked", requester.createConsumer(waiting).receiveBody(String.class, TIMEOUT.toMillis()));
            var bookings = requester.createConsumer(requester.createQueue("bookings"));
            assertEquals("late", bookings.receiveBody(String.class, TIMEOUT.toMillis()));
            assertEquals("in time", bookings.receiveBody(String.class, TIMEOUT.toMillis()));
            assertNull(bookings.receiveNoWait());
        }
    }

    static final class Subscriber {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @JmsListener(id = "news", destination = "news", subscription = "all")
        void onMessage(String text) {
            received.add(text);
        }

        @JmsListener(id = "archive", destination = "news", subscription = "archive")
        void archive(String text) {
            received.add(text);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveTwoDurableListenersOneClientId(boolean isPooled) throws InterruptedException {
        try (var context = TestApplication.with(
                        "epona.pool.enabled=" + isPooled,
                        "spring.jms.client-id=shop",
                        "spring.jms.pub-sub-domain=true",
                        "spring.jms.subscription-durable=true")
                .and(Subscriber.class)
                .start()) {
            await("subscription", container(context, "news")::isRegisteredWithDestination);
            await("second subscription", container(context, "archive")::isRegisteredWithDestination);

            context.getBean(JmsTemplate.class).convertAndSend("news", "foal born");

            BlockingQueue<String> received = context.getBean(Subscriber.class).received;
            assertEquals("foal born", received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals("foal born", received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }
}
