package io.epona.perf.load;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.protocol.Durability;
import jakarta.jms.ConnectionFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** One broker for all tests of a class: each measurement has destinations of its own. */
@TestInstance(Lifecycle.PER_CLASS)
abstract class BrokerTest {
    private final AtomicInteger measurements = new AtomicInteger();

    private EponaBroker broker;

    @BeforeAll
    void startBroker(@TempDir Path directory) throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory)
                .durability(Durability.OS)
                .port(0)
                .start();
    }

    @AfterAll
    void stopBroker() {
        broker.close();
    }

    ConnectionFactory factory() {
        return new EponaConnectionFactory(broker.uri());
    }

    RawMeasurements run(ConnectionFactory factory, BenchmarkWorkload workload) throws Exception {
        return run(factory::createConnection, workload);
    }

    RawMeasurements run(BenchmarkWorkload workload) throws Exception {
        return run(
                workload.isXa()
                        ? new EponaXAConnectionFactory(broker.uri())::createXAConnection
                        : factory()::createConnection,
                workload);
    }

    private RawMeasurements run(ConnectionSupplier connector, BenchmarkWorkload workload) throws Exception {
        return new LoadMeasurement(
                        new JmsBenchmarkDriver(connector::connect),
                        workload,
                        measurements.incrementAndGet(),
                        List.of(),
                        _ -> {})
                .run();
    }
}
