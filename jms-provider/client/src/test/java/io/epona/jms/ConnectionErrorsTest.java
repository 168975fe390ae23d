package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors that leave a connection usable. */
class ConnectionErrorsTest {
    @ParameterizedTest
    @ValueSource(strings = {"clientId=c", "reportWarnings=1"})
    void shouldReportAConsumerThatTheBrokerHasClosedOnce(String options) throws Exception {
        List<String> reported = new CopyOnWriteArrayList<>();
        try (FakeBroker broker = new FakeBroker();
                Connection connection = new EponaConnectionFactory(broker.uri(options)).createConnection()) {
            connection.setExceptionListener(e -> reported.add(e.getErrorCode()));
            connection.start();
            MessageConsumer consumer = connection.createSession().createConsumer(new EponaQueue("orders"));

            broker.refuse(OpenConsumerDecoder.TEMPLATE_ID, ErrorCode.NOT_AUTHORIZED)
                    .cut();
            broker.await("ResumeComplete");
            assertThrows(JMSException.class, consumer::receiveNoWait);
            broker.helloRefusal = ErrorCode.CLOSED_BY_ADMINISTRATOR;
            broker.cut();

            Await.await(() -> reported.contains("EPONA-1017"), "the failure");
            assertEquals(List.of("EPONA-6003", "EPONA-1017"), reported);
            assertEquals(1, EponaJms.warningCount(connection));
        }
    }

    @Test
    void shouldContinueAnInterruptedHandshake() throws Exception {
        try (FakeBroker broker = new FakeBroker().defer(HelloDecoder.TEMPLATE_ID);
                Connection connection = new EponaConnectionFactory(broker.uri()).createConnection()) {
            Thread.currentThread().interrupt();
            assertThrows(JMSException.class, () -> connection.setClientID("first"));
            assertTrue(Thread.interrupted());
            broker.awaitCount("Hello", 1);
            broker.respondToDeferred();

            assertThrows(jakarta.jms.IllegalStateException.class, () -> connection.setClientID("second"));
            connection.setClientID("first");
            connection.createSession();

            assertEquals(List.of("Hello resumed=0 clientId=first"), broker.starting("Hello"));
        }
    }
}
