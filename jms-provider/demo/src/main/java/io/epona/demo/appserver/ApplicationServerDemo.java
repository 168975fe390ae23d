package io.epona.demo.appserver;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * The application server demo: the {@link OrderProcessingScenario}'s server is killed under load and restarted.
 *
 * <p>Single use. {@link #run} blocks; {@link #close} may be called concurrently.
 */
public final class ApplicationServerDemo implements Closeable {
    private final ApplicationServerDemoSettings settings;
    private final PrintWriter out;
    private final OrderProcessingScenario scenario;
    private final long startNs = System.nanoTime();

    /** @throws IOException if there is no room for a temporary directory, or no free port */
    public ApplicationServerDemo(ApplicationServerDemoSettings settings, PrintWriter out) throws IOException {
        this.settings = settings;
        this.out = out;
        scenario = new OrderProcessingScenario(settings);
    }

    private void event(String text, Object... values) {
        out.printf(
                Locale.ROOT,
                "%6.1f s  %s%n",
                (System.nanoTime() - startNs) / 1e9,
                String.format(Locale.ROOT, text, values));
        out.flush();
    }

    /**
     * Runs the demo and prints its progress.
     *
     * @return whether each order has one row and one reply, and nothing is in doubt
     * @throws IOException if broker or server cannot be started
     */
    public boolean run() throws IOException, InterruptedException {
        scenario.startBroker();
        event("broker ready at %s", scenario.uri());
        scenario.prepare();
        event("server configured by %s", settings.configuration().getFileName());
        scenario.send();
        event("%,d orders sent", settings.orders());
        scenario.startServer();
        event("server started, with adapter and application");
        scenario.receive(settings.orders() / 3);
        scenario.killServer();
        event("server killed with SIGKILL: answers=%,d branches in doubt=%d", scenario.replied(), scenario.inDoubt());
        scenario.startServer();
        event("server started again");
        scenario.finish();
        event("%,d orders answered, branches in doubt=%d", scenario.replied(), scenario.inDoubt());
        return scenario.report(out);
    }

    /** How many warnings and errors the server has written into its log. */
    public long warningCount() throws IOException {
        return scenario.warningCount();
    }

    /** Ends server and broker and removes their directory. */
    @Override
    public void close() throws IOException {
        scenario.close();
    }
}
