package io.epona.ra;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.testing.BrokerProcess;
import java.nio.file.Path;

/** A broker that is embedded if this JVM can run it, and otherwise a process. */
record LocalBroker(String uri, Runnable stop) implements AutoCloseable {
    static LocalBroker inMemory(int port) throws Exception {
        return BrokerProcess.isRequired()
                ? spawn("--memory", port)
                : Embedded.start(EponaBroker.builder().inMemory(), port);
    }

    static LocalBroker onDisk(Path directory, int port) throws Exception {
        return BrokerProcess.isRequired()
                ? spawn("--data=" + directory, port)
                : Embedded.start(EponaBroker.builder().dataDirectory(directory), port);
    }

    private static LocalBroker spawn(String storage, int port) throws Exception {
        BrokerProcess process = BrokerProcess.start(storage, "--port=" + port);
        return new LocalBroker(process.uri(), process::close);
    }

    @Override
    public void close() {
        stop.run();
    }

    /** Keeps the broker's classes out of the signatures of the outer class, which JUnit loads on Java 17 too. */
    private static final class Embedded {
        static LocalBroker start(BrokerBuilder builder, int port) throws Exception {
            EponaBroker broker = builder.port(port).start();
            return new LocalBroker(broker.uri(), broker::close);
        }
    }
}
