package io.epona.amqp;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.ConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Brokers with an AMQP port under {@link ProductionConditions}, and factories that log in to them as an application.
 */
public final class TestBrokers {
    private TestBrokers() {}

    public static BrokerBuilder builder() {
        return EponaBroker.builder()
                .port(0)
                .amqpPort(0)
                .users(ProductionConditions.usersFile())
                .rights(ProductionConditions.permissionsFile())
                .budgets(Budgets.ofProcess().withHeap(ProductionConditions.HEAP_BUDGET));
    }

    public static ConnectionFactory epona(EponaBroker broker) {
        return new EponaConnectionFactory(broker.uri(), Login.APPLICATION.user(), Login.PASSWORD);
    }

    /** @param options empty, or a query with its question mark */
    public static ConnectionFactory qpid(EponaBroker broker, String options) {
        return new JmsConnectionFactory(
                Login.APPLICATION.user(), Login.PASSWORD, "amqp://127.0.0.1:" + broker.amqpPort() + options);
    }
}
