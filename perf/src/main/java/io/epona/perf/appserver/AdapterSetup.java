package io.epona.perf.appserver;

import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import java.io.IOException;
import java.util.Map;

/** Makes a broker the JMS provider of a WildFly. */
interface AdapterSetup {
    ProviderPreset broker() throws ProviderException;

    /** Installs the adapter's files, and returns the commands that complete the server's configuration. */
    String install(WildFly server, int brokerPort) throws IOException, InterruptedException;

    /** The commands that bind a queue to its name below {@code java:/jms}. */
    String bind(String queue);

    /** The system property that redirects the adapter to another port. */
    Map.Entry<String, String> redirect(int port);
}
