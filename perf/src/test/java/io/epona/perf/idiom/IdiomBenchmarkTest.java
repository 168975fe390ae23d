package io.epona.perf.idiom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.perf.idiom.IdiomResult.Status;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.protocol.Durability;
import io.epona.testing.Full;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Full
class IdiomBenchmarkTest {
    private static final IdiomSizes SMALL = new IdiomSizes(5, 20, 20, 20);
    private static final long ROUND_NS = 10_000_000;

    private static EponaBroker broker;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory)
                .durability(Durability.OS)
                .port(0)
                .start();
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    private BenchmarkTarget target(Class<?> factory) {
        String uri = broker.uri() + "?prefetchMessages=10";
        return BenchmarkTarget.connect("test", ConnectionFactorySpec.of(List.of(), factory.getName(), uri));
    }

    private List<IdiomResult> measure(String row, BenchmarkTarget... targets) throws InterruptedException {
        return new IdiomBenchmark(List.of(targets), SMALL)
                .measure(IdiomRow.parse(row).getFirst(), 0, ROUND_NS, 2);
    }

    @ParameterizedTest
    @EnumSource(Idiom.class)
    void shouldMeasureAndVerify(Idiom idiom) throws Exception {
        IdiomResult result =
                measure(idiom.id(), target(EponaXAConnectionFactory.class)).getFirst();

        assertEquals(Status.VERIFIED, result.status(), result.problem());
        assertEquals(2, result.ratesPerS().stream().filter(rate -> rate > 0).count());
    }

    @Test
    void shouldFailARowWhoseMessageIsNotIntact() throws Exception {
        MessageShape shape = new MessageShape(
                MessageShape.map(1).writer(), MessageShape.map(2).check());
        try (IdiomClients clients = new IdiomClients(target(EponaConnectionFactory.class), "", SMALL)) {
            IdiomLoad load = BatchIdioms.transfer(clients, 1, shape);

            JMSException e = assertThrows(JMSException.class, () -> load.run(0));

            assertTrue(e.getMessage().startsWith("a message is wrong"), e.getMessage());
        }
    }

    @Test
    void shouldCountThePoolsTrafficWithoutThatOfRefilling() throws Exception {
        try (BenchmarkTarget target = target(EponaConnectionFactory.class)) {
            target.delayNetwork(100);
            IdiomBenchmark benchmark = new IdiomBenchmark(List.of(target), new IdiomSizes(5, 20, 500, 20));

            IdiomResult result = benchmark
                    .measure(IdiomRow.parse("listener-pool").getFirst(), 0, 0, 1)
                    .getFirst();

            long bytes = result.bytesPerOperation().getFirst();
            assertTrue(bytes > 1024 && bytes < 2 * 1024, "bytes=" + bytes);
        }
    }

    @Test
    void shouldSkipXaOnlyForAProviderWithoutIt() throws Exception {
        List<IdiomResult> results =
                measure("forward-xa", target(EponaConnectionFactory.class), target(EponaXAConnectionFactory.class));

        assertEquals(Status.UNSUPPORTED, results.get(0).status());
        assertEquals(Status.VERIFIED, results.get(1).status());
    }

    @Test
    void shouldGiveTheOptionsOfARowToTheFirstProviderOnly() throws Exception {
        BenchmarkTarget target = target(EponaConnectionFactory.class);

        List<IdiomResult> results = measure("send?noSuchOption=1", target, target);

        assertEquals(Status.FAILED, results.get(0).status());
        assertTrue(results.get(0).problem().contains("noSuchOption"), results.toString());
        assertEquals(Status.VERIFIED, results.get(1).status());
    }

    @ParameterizedTest
    @CsvSource({"1, lost", "-1, duplicated"})
    void shouldNoticeAWrongNumberOfMessages(int miscount, String finding) throws Exception {
        CountedQueue queue = new CountedQueue(new EponaConnectionFactory(broker.uri())::createConnection, finding);
        queue.fillTo(3);
        queue.count(miscount);

        JMSException e = assertThrows(JMSException.class, () -> queue.drainAndVerify(3_000));

        assertTrue(e.getMessage().contains(finding), e.getMessage());
    }
}
