package io.epona.perf.appserver;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.FsyncDelay;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A broker and the WildFly that uses it.
 *
 * @param connection the harness's own, which is never delayed
 */
record Contender(
        AdapterSetup setup, BenchmarkTarget broker, FsyncDelay brokerFsyncs, WildFly server, Connection connection) {
    InetSocketAddress brokerAddress() throws ProviderException {
        return broker.broker().orElseThrow().factory().address("an application server");
    }

    ApplicationClient connectToApplication() throws IOException {
        return new ApplicationClient(server.httpPort());
    }
}
