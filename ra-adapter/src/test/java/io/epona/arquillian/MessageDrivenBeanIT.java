package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.matrix.Eventually;
import io.epona.matrix.InstalledServer;
import io.epona.matrix.OrderLedger;
import io.epona.matrix.Testbed;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Message-driven beans, observed by a client outside the server. */
@Full
@ArquillianTest
class MessageDrivenBeanIT {
    private static final long TIMEOUT_MS = 60_000;
    private static final long POLL_MS = 500;
    private static final String JMS_VERSION = InstalledServer.IS_JAVAX ? "2.0" : "3.1";

    @ArquillianResource
    private Testbed testbed;

    private JMSContext context;
    private JMSProducer producer;
    private JMSConsumer replies;

    @Deployment(testable = false)
    static WebArchive application() {
        return ShrinkWrap.create(WebArchive.class, "beans.war")
                .addClasses(RequestBean.class, NewsBean.class, LateBean.class)
                .addAsWebInfResource(EmptyAsset.INSTANCE, "beans.xml");
    }

    @BeforeEach
    void connect() {
        context = testbed.cluster().connect(JMSContext.AUTO_ACKNOWLEDGE);
        Queue replyTo = context.createTemporaryQueue();
        producer = context.createProducer().setJMSReplyTo(replyTo);
        replies = context.createConsumer(replyTo);
    }

    @AfterEach
    void close() {
        context.close();
    }

    @Test
    void shouldDeliverToABeanThatRepliesThroughTheInjectedContext() {
        producer.send(context.createQueue("requests"), "a horse");

        assertEquals("a horse delivery=1 jms=" + JMS_VERSION, replies.receiveBody(String.class, TIMEOUT_MS));
    }

    @Test
    void shouldDiscardTheReplyAndRedeliverAfterRollback() {
        producer.setProperty("rollback", true).send(context.createQueue("requests"), "a cart");

        assertEquals("a cart delivery=2 jms=" + JMS_VERSION, replies.receiveBody(String.class, TIMEOUT_MS));
    }

    @Test
    void shouldRedeliverWithoutATransactionIfTheBeanCannotBeCreatedOrFails() {
        Queue late = context.createQueue("late");

        producer.send(late, "a saddle");
        assertEquals("a saddle", replies.receiveBody(String.class, TIMEOUT_MS));

        producer.setProperty("fail", true).send(late, "a bridle");
        assertEquals("a bridle", replies.receiveBody(String.class, TIMEOUT_MS));
    }

    @Test
    void shouldNameAConnectionAfterItsBean() throws Exception {
        Eventually.await(
                "the bean's connection",
                testbed.cluster()::serverConnections,
                rows -> rows.stream().anyMatch(row -> row.get("name").toString().contains("RequestBean")));
    }

    @Test
    void shouldLogNothingForEachMessage() throws Exception {
        try (OrderLedger orders = new OrderLedger(testbed)) {
            int offset = testbed.server().output().length();

            orders.send(200);

            orders.assertBalanced();
            String output = testbed.server().output().substring(offset);
            // A stack trace counts once: TomEE's pool of database connections fails a delivery now and then.
            assertTrue(output.lines().filter(line -> !line.startsWith("\t")).count() < 100, output);
        }
    }

    /** The bean subscribes in the background, so the first publications may have no subscriber. */
    @Test
    void shouldDeliverToADurableSubscriberThatUsesTheDefaultFactory() {
        String reply = null;
        for (int i = 0; reply == null && i < TIMEOUT_MS / POLL_MS; i++) {
            producer.send(context.createTopic("news"), "a foal");
            reply = replies.receiveBody(String.class, POLL_MS);
        }

        assertEquals("a foal", reply);
    }
}
