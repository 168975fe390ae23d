package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.inject.Inject;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;

/** Tests an injected JMSContext, in an application deployed beside one with message-driven beans. */
@ArquillianTest
class OrderDeskIT {
    @Inject
    private OrderDesk desk;

    @Deployment
    static WebArchive application() {
        return ShrinkWrap.create(WebArchive.class, "desk.war")
                .addClass(OrderDesk.class)
                .addAsWebInfResource(EmptyAsset.INSTANCE, "beans.xml");
    }

    @Test
    void shouldSendOnlyCommittedMessages() {
        desk.orderAndRollBack("regretted");

        desk.order("first");
        assertEquals("first", desk.reply());
        desk.order("second");
        assertEquals("second", desk.reply());
    }

    @Test
    void shouldSendAtOnceWithoutTransaction() {
        desk.orderWithoutTransaction("third");

        assertEquals("third", desk.reply());
    }
}
