package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.ra.inbound.BeanDeclaration;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.spi.InvalidPropertyException;
import org.junit.jupiter.api.Test;

/** Validation of activation properties. */
class ActivationCheckTest {
    private final EponaActivationSpec spec = new EponaActivationSpec();

    private void assertRefused(String... words) {
        assertRefused(spec::validate, words);
    }

    private static void assertRefused(org.junit.jupiter.api.function.Executable check, String... words) {
        String text = assertThrows(InvalidPropertyException.class, check).getMessage();
        for (String word : words) {
            assertTrue(text.contains(word), text);
        }
    }

    @Test
    void shouldAcceptAQueueAlone() {
        spec.setDestination("in");

        assertDoesNotThrow(spec::validate);
    }

    @Test
    void shouldAcceptTheSpellingsOfOtherProviders() {
        spec.setDestinationType("javax.jms.Topic");
        spec.setAcknowledgeMode("AUTO_ACKNOWLEDGE");
        spec.setSubscriptionDurability("durable");
        spec.setSubscriptionName("desk");
        spec.setEndpointPoolMaxSize(3);
        spec.setMaximumRedeliveries(-1);
        spec.setInitialRedeliveryDelay(500L);

        assertDoesNotThrow(spec::validate);

        assertTrue(spec.isTopic() && spec.isDurable());
        assertEquals(3, spec.getMaxSessions());
        assertEquals(0, spec.getMaxDeliveries());
        assertEquals(500, spec.getRedeliveryDelayMs());
    }

    @Test
    void shouldRefuseTwoBrokersUnlessOneIsTheAdaptersOwn() throws Exception {
        EponaResourceAdapter adapter = new EponaResourceAdapter();
        adapter.setUrl("epona://broker");
        spec.setResourceAdapter(adapter);
        spec.setDestination("in");
        spec.setConnectionFactoryLookup("jms/elsewhere");
        spec.setUrl("epona://broker");
        assertDoesNotThrow(spec::validate);

        spec.setUrl("epona://another");

        assertRefused("url", "connectionFactoryLookup");
    }

    @Test
    void shouldNameTheNearestValueThatExists() {
        spec.setDestination("in");
        spec.setDestinationType("jakarta.jms.Topics");

        assertRefused("destinationType", "nearest=jakarta.jms.Topic");
    }

    @Test
    void shouldRefuseASubscriptionWithoutAName() {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        assertRefused("subscriptionName");

        spec.setSubscriptionName("desk");
        assertDoesNotThrow(spec::validate);
    }

    @Test
    void shouldRefuseASubscriptionToAQueue() {
        spec.setDestinationType("jakarta.jms.Queue");
        spec.setSubscriptionDurability("Durable");

        assertRefused("destinationType=jakarta.jms.Queue", "subscriptionDurability=Durable");
    }

    @Test
    void shouldNameThePropertyThatTheServerWouldDropSilently() {
        assertRefused(() -> checkDeclared(Misspelt.class), "property=mesageSelector ", "nearest=messageSelector");
        assertDoesNotThrow(() -> checkDeclared(Plain.class));
    }

    @Test
    void shouldAcceptAnotherCaseOnlyIfTheServerHasAppliedTheProperty() {
        assertRefused(() -> checkDeclared(Capitalized.class), "property=MessageSelector ", "nearest=messageSelector");

        spec.setMessageSelector("urgent");

        assertDoesNotThrow(() -> checkDeclared(Capitalized.class));
    }

    private void checkDeclared(Class<?> type) throws InvalidPropertyException {
        Bean bean = new Bean(null, 1, message -> {});
        bean.declare(type, "test");
        ActivationCheck.checkDeclared(BeanDeclaration.of(bean), spec);
    }

    @MessageDriven(
            activationConfig = @ActivationConfigProperty(propertyName = "MessageSelector", propertyValue = "urgent"))
    static final class Capitalized {}

    @MessageDriven(
            activationConfig = @ActivationConfigProperty(propertyName = "mesageSelector", propertyValue = "urgent"))
    static final class Misspelt implements MessageListener {
        @Override
        public void onMessage(Message message) {}
    }

    @MessageDriven(
            activationConfig = {
                @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "jms/in"),
                @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Queue"),
                @ActivationConfigProperty(propertyName = "acknowledgeMode", propertyValue = "Auto-acknowledge"),
                @ActivationConfigProperty(propertyName = "clientId", propertyValue = "paper")
            })
    static final class Plain implements MessageListener {
        @Override
        public void onMessage(Message message) {}
    }
}
