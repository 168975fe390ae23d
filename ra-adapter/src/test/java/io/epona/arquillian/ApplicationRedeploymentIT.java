package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.matrix.Eventually;
import io.epona.matrix.InstalledServer;
import io.epona.matrix.OrderLedger;
import io.epona.matrix.Testbed;
import io.epona.sample.OrderBean;
import io.epona.testing.Full;
import java.util.regex.Pattern;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.junit.jupiter.api.Test;

/** Redeploys the sample application while it has orders to process, and looks for leaks. */
@Full
@ArquillianTest
class ApplicationRedeploymentIT {
    private static final int ROUNDS = 20;

    /**
     * GlassFish itself keeps each deployment's context among its event listeners, and its loader in a pooled thread.
     */
    private static final boolean KEEPS_CLASS_LOADERS = InstalledServer.NAME.startsWith("glassfish");

    /** Leaves out the pools of GlassFish and Payara that grow with deployments. The adapter uses none of them. */
    private static final String THREAD = "(?m)^\"(?!__ejb-thread-pool|GF Domain XML|Executor-Service-)";

    @ArquillianResource
    private Testbed testbed;

    /**
     * @param classLoaders those that have loaded the bean
     * @param activations the adapter's, each of which refers to a class loader
     */
    private record Usage(long threads, long adapterThreads, long connections, long classLoaders, long activations) {
        /** The margins allow for pools and caches. A leak in each round exceeds them. */
        boolean isWithinMarginOf(Usage first) {
            return threads < first.threads + ROUNDS / 2
                    && adapterThreads <= first.adapterThreads + 2
                    && connections <= first.connections + 2
                    && activations <= first.activations + 2
                    && (KEEPS_CLASS_LOADERS || classLoaders <= first.classLoaders + 2);
        }
    }

    private Usage measure() throws Exception {
        // Counted first, because the pause of a full collection can interrupt them.
        int connections = testbed.cluster().serverConnections().size();
        String bean = OrderBean.class.getName();
        String jvm =
                testbed.server().diagnose("GC.run", "GC.class_histogram", "Thread.print", "VM.class_hierarchy " + bean);
        long activations = Pattern.compile("(?m)(\\d+) +\\d+ +\\S+\\.MdbEndpointActivation$")
                .matcher(jvm)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
        return new Usage(
                count(jvm, THREAD),
                count(jvm, "(?m)^\"epona"),
                connections,
                count(jvm, "--" + bean + "/"),
                activations);
    }

    private static long count(String text, String expression) {
        return Pattern.compile(expression).matcher(text).results().count();
    }

    @Test
    void shouldLeakNothingInTwentyRedeployments() throws Exception {
        InstalledServer server = testbed.server();
        try (OrderLedger orders = new OrderLedger(testbed)) {
            // The load fills the pools of threads and connections.
            orders.startLoad();
            orders.assertBalanced();
            Usage first = Eventually.await("idle threads to exit", this::measure, usage -> usage.adapterThreads < 6);
            assertTrue(first.adapterThreads > 0 && first.connections > 0 && first.classLoaders > 0, first::toString);
            assertTrue(first.activations > 0, first::toString);

            for (int round = 0; round < ROUNDS; round++) {
                orders.send(30);
                server.undeploy(Testbed.sample());
                orders.send(5);
                server.deploy(Testbed.sample());
                orders.awaitAnswers();
            }

            orders.assertBalanced();
            Usage last = Eventually.await("about " + first, this::measure, usage -> usage.isWithinMarginOf(first));
            System.out.println("first=" + first + " last=" + last);
        }
    }
}
