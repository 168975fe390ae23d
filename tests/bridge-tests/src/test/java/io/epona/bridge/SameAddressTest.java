package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.provider.FaultyProvider;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Extended;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two shops, whose bridges reach their own brokers at the same address, and a central broker. */
@Extended
class SameAddressTest {
    private static final String ORDERS = "queue://orders";

    @TempDir
    private Path directory;

    private final List<Bridge> bridges = new ArrayList<>();
    private EponaBroker first;
    private EponaBroker second;
    private EponaBroker central;

    @BeforeEach
    void start() throws Exception {
        first = broker("first");
        second = broker("second");
        central = broker("central");
    }

    private EponaBroker broker(String name) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .journal(journal -> journal.segmentLength(1024 * 1024))
                .port(0)
                .start();
    }

    @AfterEach
    void stop() {
        stopBridges();
        List.of(first, second, central).forEach(EponaBroker::close);
    }

    private void stopBridges() {
        bridges.forEach(Bridge::stop);
        bridges.clear();
    }

    private static ProviderSettings settings(String url) {
        return new ProviderSettings(url, null, null, List.of(), Map.of(), null, false);
    }

    private static ConnectionFactory factory(EponaBroker broker) {
        return new EponaConnectionFactory(broker.uri());
    }

    private Provider provider(EponaBroker broker) {
        return provider(broker, true, null, () -> false);
    }

    /**
     * @param hasIdentity false for a bridge of the release that knew only addresses
     * @param failing the XA method whose first call fails; null for none
     * @param isDead whether the bridge's process is to behave as if it had been killed
     */
    private Provider provider(EponaBroker broker, boolean hasIdentity, String failing, BooleanSupplier isDead) {
        Provider real = Providers.of(settings(broker.uri()));
        Provider connecting = failing == null ? real : new FaultyProvider(real, failing);
        ProviderSettings shown = settings(broker == central ? "epona://central" : "epona://127.0.0.1:7690");
        return (Provider) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Provider.class}, (_, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("connect") && isDead.getAsBoolean()) {
                        throw new JMSException("killed");
                    } else if (name.equals("settings")) {
                        return shown;
                    } else if (name.equals("findIdentity") && !hasIdentity) {
                        return Optional.empty();
                    }
                    try {
                        return method.invoke(name.equals("connect") ? connecting : real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static Flow flow(Provider from, Provider to, String ends) {
        return new Flow(
                new FlowSettings(from, to, null, null, null, 3, Long.MAX_VALUE, false, false), FlowEnds.parse(ends));
    }

    private FlowStatus run(Flow flow) throws Exception {
        bridges.add(Bridge.start(List.of(flow)));
        FlowStatus status = flow.status();
        Await.until(() -> status.problem().isEmpty(), Await.TIMEOUT_MS, status.problem()::toString);
        return status;
    }

    /** Runs a bridge until the first call of an XA method at one of the brokers. */
    private void killAt(EponaBroker from, EponaBroker to, boolean hasIdentity, boolean isAtSource, String method)
            throws Exception {
        AtomicReference<Flow> flow = new AtomicReference<>();
        BooleanSupplier isDead = () -> flow.get().status().failures() > 0;
        flow.set(flow(
                provider(from, hasIdentity, isAtSource ? method : null, isDead),
                provider(to, hasIdentity, isAtSource ? null : method, isDead),
                ORDERS));
        bridges.add(Bridge.start(List.of(flow.get())));
        Await.until(isDead::getAsBoolean, Await.TIMEOUT_MS, () -> "failure");
        stopBridges();
    }

    private static int preparedAt(EponaBroker broker) throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            return context.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true,false,prepare,1,0", "true,true,commit,1,1", "true,false,commit,0,1",
        "false,false,prepare,1,0", "false,true,commit,1,1", "false,false,commit,0,1"
    })
    void shouldLeaveBranchesInDoubtToTheirOwnMachine(
            boolean hasIdentity, boolean isAtSource, String method, int atSource, int atTarget) throws Exception {
        Numbers.send(factory(first), "orders", 0, 5);
        killAt(first, central, hasIdentity, isAtSource, method);

        run(flow(provider(second), provider(central), ORDERS));
        assertEquals(List.of(atSource, atTarget), List.of(preparedAt(first), preparedAt(central)));

        first.close();
        first = broker("first");
        FlowStatus status = run(flow(provider(first), provider(central), ORDERS));
        Numbers.assertReceived(factory(central), "orders", 5, status.problem()::toString);
    }

    @Test
    void shouldLeaveTheBranchAtASharedSourceToItsOwnMachine() throws Exception {
        Numbers.send(factory(central), "orders", 0, 1);
        killAt(central, first, true, true, "commit");

        FlowStatus other = run(flow(provider(central), provider(second), ORDERS));
        FlowStatus status = run(flow(provider(central), provider(first), ORDERS));

        Numbers.assertReceived(factory(first), "orders", 1, status.problem()::toString);
        assertEquals(0, other.moved());
    }

    private static void publish(EponaBroker broker, String text) {
        try (JMSContext context = factory(broker).createContext()) {
            context.createProducer().send(context.createTopic("news"), text);
        }
    }

    @Test
    void shouldGiveEachMachineItsOwnSubscriptionAndSeeNoLoopBetweenThem() throws Exception {
        String toQueue = "topic://news=queue://news";
        run(flow(provider(first), provider(central), "topic://news"));
        run(flow(provider(central), provider(first), toQueue));
        run(flow(provider(central), provider(second), toQueue));
        run(flow(provider(central), provider(second), "topic://news"));
        run(flow(provider(second), provider(second), "topic://news=queue://local"));

        publish(first, "0");

        Numbers.assertReceived(factory(first), "news", 1, () -> "first");
        Numbers.assertReceived(factory(second), "news", 1, () -> "second");
        Numbers.assertReceived(factory(second), "local", 1, () -> "topic of second");
    }

    @Test
    void shouldContinueWithASubscriptionThatIsNamedAfterTheAddresses() throws Exception {
        String ends = "topic://news=queue://news";
        run(flow(provider(central, false, null, () -> false), provider(first, false, null, () -> false), ends));
        stopBridges();
        publish(central, "0");

        FlowStatus status = run(flow(provider(central), provider(first), ends));

        Numbers.assertReceived(factory(first), "news", 1, status.problem()::toString);
        try (EponaAdmin admin = EponaAdmin.connect(central.uri())) {
            assertEquals(1, admin.durableSubscriptions().list("news").size());
        }
    }
}
