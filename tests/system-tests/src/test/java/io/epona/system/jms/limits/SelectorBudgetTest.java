package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A selector counts against the heap budget with its parsed size, which is 50 times the length of this one. */
class SelectorBudgetTest extends JmsTest {
    private static final String ONE_MEGABYTE = "k=1" + "+1".repeat(10_000);

    private long budget = 2_500_000;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return builder.dataDirectory(directory)
                .journal(journal -> journal.segmentLength(1024 * 1024))
                .budgets(Budgets.ofProcess().withHeap(budget));
    }

    private static void assertRefused(Executable call) {
        assertEquals(
                "EPONA-2004",
                assertThrows(ResourceAllocationException.class, call).getErrorCode());
    }

    private static void subscribe(Session session, String name) throws Exception {
        session.createSharedDurableConsumer(session.createTopic("prices"), name, ONE_MEGABYTE)
                .close();
    }

    private static boolean browse(Session session) throws Exception {
        return session.createBrowser(session.createQueue("orders"), ONE_MEGABYTE)
                .getEnumeration()
                .hasMoreElements();
    }

    @Test
    void shouldChargeConsumersAndBrowsersWhileTheyUseTheirSelectors() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            for (int i = 0; i < 10; i++) {
                assertFalse(browse(session));
            }
            session.createConsumer(session.createQueue("orders"), ONE_MEGABYTE);
            session.createConsumer(session.createTopic("prices"), ONE_MEGABYTE);

            assertRefused(() ->
                    session.createConsumer(session.createQueue("orders"), ONE_MEGABYTE + ONE_MEGABYTE.substring(3)));
            assertRefused(
                    () -> session.createBrowser(session.createQueue("orders"), ONE_MEGABYTE + ONE_MEGABYTE.substring(3))
                            .getEnumeration()
                            .hasMoreElements());
        }
    }

    @Test
    void shouldOpenStoredSubscriptionsThatExceedTheBudget() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            subscribe(session, "a");
            subscribe(session, "b");
            assertRefused(() -> subscribe(session, "c"));
        }
        budget = 1_000_000;

        restartBroker();

        try (Connection connection = connect()) {
            subscribe(connection.createSession(), "a");
        }
    }

    /** Each takes a tenth of a megabyte. */
    private static Map<String, String> routes(int count) {
        String route = "copy queue://audit where k=1" + "+1".repeat(1_000);
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "route." + i, _ -> route));
    }

    @Test
    void shouldChargeTheRoutesOfOneRequestTogether() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertRefused(() -> admin.setQueueProperties("orders", true, routes(25)));

            admin.setQueueProperties("orders", true, routes(15));
        }
    }
}
