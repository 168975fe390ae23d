package io.epona.bridge;

import java.util.Set;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager2;

/**
 * What the tests' Artemis restricts. Queues below {@code strict.} dead-letter a message at its second failed delivery,
 * those below {@code strict.once.} at its first, and some have a parking queue that is unfit in the way that their name
 * says. New queues below {@code purging.} have {@code purge-on-no-consumers}.
 */
final class ArtemisPolicies implements ActiveMQSecurityManager2 {
    /** May not manage the broker, or send to {@code PARKED.strict.once.denied}. */
    static final String NARROW_USER = "narrow";

    static final String DEAD_LETTERS = "DLQ";

    static void addTo(Configuration configuration) {
        configuration
                .addQueueConfiguration(queue(DEAD_LETTERS))
                .addAddressSetting(
                        "strict.#",
                        new AddressSettings()
                                .setMaxDeliveryAttempts(2)
                                .setDeadLetterAddress(SimpleString.of(DEAD_LETTERS)))
                .addAddressSetting("strict.once.#", new AddressSettings().setMaxDeliveryAttempts(1))
                .addAddressSetting(
                        "PARKED.strict.once.missing",
                        new AddressSettings().setAutoCreateAddresses(false).setAutoCreateQueues(false))
                .addAddressSetting(
                        "PARKED.strict.once.dropping",
                        new AddressSettings().setAddressFullMessagePolicy(AddressFullMessagePolicy.DROP))
                .addAddressSetting("purging.#", new AddressSettings().setDefaultPurgeOnNoConsumers(true))
                .addQueueConfiguration(queue("PARKED.strict.once.filtered").setFilterString("color = 'red'"))
                .addQueueConfiguration(queue("PARKED.strict.once.elsewhere").setAddress("other"));
    }

    static QueueConfiguration queue(String name) {
        return QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST);
    }

    @Override
    public boolean validateUserAndRole(
            String user,
            String password,
            Set<Role> roles,
            CheckType check,
            String address,
            RemotingConnection connection) {
        return !NARROW_USER.equals(user)
                || check != CheckType.MANAGE
                        && (check != CheckType.SEND || !address.equals("PARKED.strict.once.denied"));
    }

    @Override
    public boolean validateUserAndRole(String user, String password, Set<Role> roles, CheckType check) {
        return true;
    }

    @Override
    public boolean validateUser(String user, String password, java.security.cert.X509Certificate[] certificates) {
        return true;
    }

    @Override
    public boolean validateUser(String user, String password) {
        return true;
    }
}
