package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.EponaBroker;
import io.epona.gateway.GatewaySocket;
import io.epona.protocol.ErrorCode;
import io.epona.testing.production.ProductionConditions;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Quotas as a STOMP client meets them. */
class QuotaTest {
    @TempDir
    private Path directory;

    private EponaBroker start(String rules) throws Exception {
        return EponaBroker.builder()
                .inMemory()
                .port(0)
                .stompPort(0)
                .users(ProductionConditions.usersFile())
                .quotas(Files.writeString(directory.resolve("quotas.txt"), rules))
                .start();
    }

    @ParameterizedTest
    @CsvSource({"consumers,SUBSCRIBE", "destinations,SUBSCRIBE", "destinations,SEND"})
    void shouldNameTheQuotaInAnErrorFrame(String quota, String command) throws Exception {
        try (EponaBroker broker = start("* " + quota + "=0");
                RawClient client = new RawClient(broker.stompPort()).connect(TestBroker.LOGIN)) {
            String error = client.post(command, "destination:/queue/q", "id:0")
                    .expectError(ErrorCode.QUOTA_EXCEEDED)
                    .text();

            assertTrue(error.contains("quota=" + quota), error);
        }
    }

    @Test
    void shouldRejectAConnectionOverTheQuota() throws Exception {
        try (EponaBroker broker = start("* connections=1");
                RawClient first = new RawClient(broker.stompPort()).connect(TestBroker.LOGIN);
                RawClient second = new RawClient(broker.stompPort())) {
            String error = second.post("CONNECT", "accept-version:1.2", TestBroker.LOGIN)
                    .expectError(ErrorCode.QUOTA_EXCEEDED)
                    .text();

            assertTrue(error.contains("quota=connections used=1"), error);
            first.send("/queue/q", "text");
        }
    }

    @Test
    void shouldKeepTheThrottledSendsOfAClientThatHasClosedItsSocket() throws Exception {
        String[] bodies = {"x".repeat(25_000), "second", "third"};
        try (EponaBroker broker = start("* sendBytesPerSecond=20000");
                RawClient consumer = new RawClient(broker.stompPort())
                        .connect(TestBroker.LOGIN)
                        .subscribe("/queue/q")) {
            try (RawClient producer = new RawClient(broker.stompPort()).connect(TestBroker.LOGIN)) {
                for (String body : bodies) {
                    producer.write(RawClient.frame("SEND", body, "destination:/queue/q"));
                }
            }

            consumer.messages(bodies);
        }
    }

    @Test
    void shouldLogThatAThrottledClientHasResetItsSocket() throws Exception {
        CountDownLatch logged = new CountDownLatch(1);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("last unconfirmed sends may be lost")) {
                    logged.countDown();
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(GatewaySocket.class);
        logger.addAppender(appender);
        try (EponaBroker broker = start("* sendBytesPerSecond=100")) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.stompPort());
            socket.setSoLinger(true, 0);
            try (RawClient producer = new RawClient(socket).connect(TestBroker.LOGIN)) {
                producer.write(RawClient.frame("SEND", "x".repeat(10_000), "destination:/queue/q", "receipt:1")
                                + RawClient.frame("SEND", "waits", "destination:/queue/q"))
                        .expect("RECEIPT");
            }

            assertTrue(logged.await(30, TimeUnit.SECONDS));
        } finally {
            logger.detachAppender(appender);
        }
    }

    /** At the rate, the sends would take over a quarter of an hour. */
    @Test
    void shouldFreeTheMessagesAndTheConnectionOfAThrottledClientThatHasExited() throws Exception {
        String output = "x".repeat(20_000);
        try (EponaBroker broker = start("* connections=2 sendBytesPerSecond=1000");
                RawClient other = new RawClient(broker.stompPort()).connect(TestBroker.LOGIN)) {
            other.send("/queue/jobs", "done").send("/queue/jobs", "left");
            try (RawClient worker = new RawClient(broker.stompPort())
                    .connect(TestBroker.LOGIN)
                    .subscribe("/queue/jobs", "ack:client-individual")) {
                String done = worker.message("done").header("ack");
                worker.message("left");
                other.subscribe("/queue/jobs");
                for (int i = 0; i < 50; i++) {
                    worker.write(RawClient.frame("SEND", i + output, "destination:/queue/out"));
                }
                worker.post("ACK", "id:" + done);
            }

            other.message("left");
            try (RawClient restarted =
                    new RawClient(broker.stompPort()).connect(TestBroker.LOGIN).subscribe("/queue/out")) {
                for (int i = 0; i < 50; i++) {
                    restarted.message(i + output);
                }
            }
        }
    }
}
