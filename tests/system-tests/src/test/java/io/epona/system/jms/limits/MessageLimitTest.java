package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Full;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.util.Map;
import java.util.SplittableRandom;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The setting {@code limits.messageSize}, below and above its default. */
@Full
class MessageLimitTest extends JmsTest {
    private static final int MIB = 1024 * 1024;
    private static final int LOW = 100_000;
    private static final int HIGH = 20 * MIB;
    private static final long LONG_TIMEOUT_MS = 60_000;

    private int limit = HIGH;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).resumeGraceMs(0).limits(Limits.defaults().withMessageSize(limit));
    }

    private void restartWith(int newLimit) throws Exception {
        limit = newLimit;
        restartBroker();
    }

    private static byte[] body(int length) {
        byte[] body = new byte[length];
        new SplittableRandom(length).nextBytes(body);
        return body;
    }

    private static String assertTooLong(Executable send) {
        JMSRuntimeException rejection = assertThrows(JMSRuntimeException.class, send);
        assertEquals(ErrorCode.MESSAGE_TOO_LONG.label(), rejection.getErrorCode(), rejection.getMessage());
        return rejection.getMessage();
    }

    private static void assertReceives(JMSConsumer consumer, int length) {
        assertArrayEquals(body(length), consumer.receiveBody(byte[].class, LONG_TIMEOUT_MS));
    }

    @ParameterizedTest
    @ValueSource(ints = {LOW, Protocol.MAX_MESSAGE_LENGTH, HIGH})
    void shouldCarryMessagesUpToTheLimitThroughARestartAndRejectALongerOne(int newLimit) throws Exception {
        restartWith(newLimit);
        int longest;
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            Queue queue = context.createQueue("q");
            JMSProducer producer = context.createProducer().setDisableMessageID(true);
            String text = assertTooLong(() -> producer.send(queue, body(limit)));
            longest = 2 * limit - Integer.parseInt(text.replaceFirst(".*length=(\\d+).*", "$1"));

            producer.send(queue, body(longest - 1)).send(queue, body(longest));
            text = assertTooLong(() -> producer.send(queue, body(longest + 1)));

            assertTrue(text.endsWith("length=" + (limit + 1) + " limit=" + limit), text);
        }
        restartBroker();
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            assertReceives(consumer, longest - 1);
            assertReceives(consumer, longest);
            assertNull(consumer.receiveNoWait());
        }
    }

    @Test
    void shouldApplyTheLimitBeforeCompressionAndSendALongMessageUncompressed() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(vmUri() + "?compression=lz4").createContext()) {
            Queue queue = context.createQueue("q");
            JMSProducer producer = context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);

            assertTooLong(() -> producer.send(queue, new byte[HIGH]));
            producer.send(queue, new byte[HIGH - 1_000]);

            assertArrayEquals(
                    new byte[HIGH - 1_000], context.createConsumer(queue).receiveBody(byte[].class, LONG_TIMEOUT_MS));
        }
    }

    @Test
    void shouldCommitAndDeadLetterLongMessagesAfterTheLimitWasLowered() throws Exception {
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                JMSContext local = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED);
                XAJMSContext xa = new EponaXAConnectionFactory(uri()).createXAContext()) {
            admin.setQueueProperties("q", true, Map.of("maxDeliveries", "1"));
            local.createProducer().send(local.createQueue("q"), body(HIGH - 1_000));
            local.commit();
            xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
            xa.createProducer().send(xa.createQueue("prepared"), body(HIGH - 2_000));
            xa.getXAResource().end(xid, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(xid);
        }

        restartWith(LOW);

        try (JMSContext local = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED);
                XAJMSContext xa = new EponaXAConnectionFactory(uri()).createXAContext()) {
            xa.getXAResource().commit(xid, false);
            assertReceives(local.createConsumer(local.createQueue("q")), HIGH - 1_000);
            local.rollback();
            assertReceives(local.createConsumer(local.createQueue("DLQ.q")), HIGH - 1_000);
            assertReceives(local.createConsumer(local.createQueue("prepared")), HIGH - 2_000);
        }
    }

    @Test
    void shouldRejectOnlyTheLongSendThatIsResentToABrokerWithALowerLimit() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri() + "?transactionReplayBytes=" + 2 * HIGH)
                .createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("q");
            context.createProducer().send(queue, body(HIGH - 1_000));

            restartWith(LOW);

            String text =
                    assertThrows(JMSRuntimeException.class, context::commit).getMessage();
            assertTrue(text.contains("too long") && text.contains("limit=" + LOW), text);
            context.createProducer().send(queue, body(10));
            context.commit();
            assertReceives(context.createConsumer(queue), 10);
        }
    }

    @Test
    void shouldNotStartWithTooLittleMemoryForTheLimit() throws Exception {
        Budgets process = Budgets.ofProcess();
        BrokerBuilder builder = EponaBroker.builder()
                .inMemory()
                .port(0)
                .limits(Limits.defaults().withMessageSize(HIGH));

        builder.budgets(new Budgets(process.heap(), 14L * HIGH, process.openFiles()))
                .start()
                .close();
        builder.budgets(new Budgets(process.heap(), 14L * HIGH - 1, process.openFiles()));
        BrokerStartException failure = assertThrows(BrokerStartException.class, builder::start);

        assertEquals(BrokerStartException.Reason.INVALID_SETTING, failure.reason());
        assertTrue(failure.getMessage().contains("-Xmx320m"), failure.getMessage());
    }

    @Test
    void shouldRejectALimitOutOfRange() {
        assertEquals(65_536, Limits.defaults().withMessageSize(65_536).messageSize());
        assertEquals(128 * MIB, Limits.defaults().withMessageSize(128 * MIB).messageSize());
        assertThrows(IllegalArgumentException.class, () -> Limits.defaults().withMessageSize(65_535));
        assertThrows(IllegalArgumentException.class, () -> Limits.defaults().withMessageSize(128 * MIB + 1));
    }
}
