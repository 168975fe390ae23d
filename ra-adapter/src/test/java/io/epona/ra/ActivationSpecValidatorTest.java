package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.ra.inbound.MdbMetadata;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.spi.InvalidPropertyException;
import org.junit.jupiter.api.Test;

/** Validation of activation properties. */
class ActivationSpecValidatorTest {
    private final EponaActivationSpec spec = new EponaActivationSpec();

    private void assertRejected(String... words) {
        assertRejected(spec::validate, words);
    }

    private static void assertRejected(org.junit.jupiter.api.function.Executable check, String... words) {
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
    void shouldRejectUrlWithFactoryLookupUnlessItIsInherited() throws Exception {
        EponaResourceAdapter adapter = new EponaResourceAdapter();
        adapter.setUrl("epona://broker");
        spec.setResourceAdapter(adapter);
        spec.setDestination("in");
        spec.setConnectionFactoryLookup("jms/elsewhere");
        spec.setUrl("epona://broker");
        assertDoesNotThrow(spec::validate);

        spec.setUrl("epona://another");

        assertRejected("url", "connectionFactoryLookup");
    }

    @Test
    void shouldNameTheNearestValueThatExists() {
        spec.setDestination("in");
        spec.setDestinationType("jakarta.jms.Topics");

        assertRejected("destinationType", "nearest=jakarta.jms.Topic");
    }

    @Test
    void shouldRejectASubscriptionWithoutAName() {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        assertRejected("subscriptionName");

        spec.setSubscriptionName("desk");
        assertDoesNotThrow(spec::validate);
    }

    @Test
    void shouldRejectASubscriptionToAQueue() {
        spec.setDestinationType("jakarta.jms.Queue");
        spec.setSubscriptionDurability("Durable");

        assertRejected("destinationType=jakarta.jms.Queue", "subscriptionDurability=Durable");
    }

    @Test
    void shouldNameThePropertyThatTheServerWouldDropSilently() {
        assertRejected(() -> checkDeclared(Misspelt.class), "property=mesageSelector ", "nearest=messageSelector");
        assertDoesNotThrow(() -> checkDeclared(Plain.class));
    }

    @Test
    void shouldAcceptAnotherCaseOnlyIfTheServerHasAppliedTheProperty() {
        assertRejected(() -> checkDeclared(Capitalized.class), "property=MessageSelector ", "nearest=messageSelector");

        spec.setMessageSelector("urgent");

        assertDoesNotThrow(() -> checkDeclared(Capitalized.class));
    }

    private void checkDeclared(Class<?> type) throws InvalidPropertyException {
        FakeEndpointFactory bean = new FakeEndpointFactory(null, 1, message -> {});
        bean.declare(type, "test");
        ActivationSpecValidator.checkDeclared(MdbMetadata.of(bean), spec);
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
