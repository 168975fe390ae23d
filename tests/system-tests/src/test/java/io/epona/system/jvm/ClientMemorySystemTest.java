package io.epona.system.jvm;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.server.cli.CliProcess;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationRuntimeException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** An application whose sessions have more credit than it has memory, and whose messages exceed its direct memory. */
class ClientMemorySystemTest {
    private static final int SESSION_COUNT = 100;
    private static final int MIB = 1024 * 1024;

    @Test
    @Extended
    void shouldBlockOnlyTheSendersOfAStalledSocketAndLoseNothing() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            run(broker, uri -> uri);
        }
    }

    @Test
    @Full
    void shouldBlockOnlyTheSendersOfAStalledTlsSocketAndLoseNothing() throws Exception {
        try (EponaBroker broker =
                EponaBroker.builder().inMemory().port(0).tls(tls()).start()) {
            run(broker, LoopbackTls::secure);
        }
    }

    private static ServerTls tls() {
        TlsFiles files = new TlsFiles(LoopbackTls.certificateAndKey(), null, null, null);
        return new ServerTls(files, ServerTls.ClientCertificates.NONE);
    }

    private static void run(EponaBroker broker, UnaryOperator<String> secure) throws Exception {
        List<String> options = new ArrayList<>(Jdk.jitOptions());
        options.addAll(List.of("-Xmx160m", ProductionConditions.CLIENT_DIRECT_MEMORY));
        try (SlowLink link = new SlowLink(broker.port(), 100_000);
                CliProcess application = CliProcess.startJvm(
                        options,
                        Application.class.getName(),
                        secure.apply("epona://127.0.0.1:" + link.port() + "?sendTimeoutMs=500"),
                        secure.apply("epona://127.0.0.1:" + broker.port()))) {
            application.awaitLine("blocked");

            link.setBytesPerSecond(SlowLink.UNLIMITED);
            link.dropSockets();

            assertEquals(0, application.exitCode(), () -> application.out() + " " + application.err());
        }
    }

    /** Its arguments are the URIs of a slow and a fast link to one broker. */
    static final class Application implements CompletionListener {
        public static void main(String[] uris) throws Exception {
            Thread.setDefaultUncaughtExceptionHandler((_, e) -> exit(e));
            JMSContext slow = new EponaConnectionFactory(uris[0]).createContext();
            JMSContext fast = new EponaConnectionFactory(uris[1]).createContext();
            List<JMSContext> senders = new ArrayList<>();
            for (int i = 0; i < SESSION_COUNT; i++) {
                senders.add(slow.createContext(JMSContext.AUTO_ACKNOWLEDGE));
                senders.get(i).createProducer().send(slow.createTopic("opened"), "");
            }
            ExecutorService threads = Executors.newCachedThreadPool();
            List<Future<Integer>> counts = new ArrayList<>();
            for (JMSContext sender : senders) {
                Queue queue = slow.createQueue("q" + counts.size());
                counts.add(threads.submit(() -> sendUntilBlocked(sender, queue)));
            }
            for (Future<Integer> count : counts) {
                count.get();
            }
            threads.shutdown();

            for (int length : new int[] {100, 70_000, 200_000, MIB, 11 * MIB, 100}) {
                echo(fast, length);
            }
            assertTrue(directBytes() < 4 * MIB, "directBytes=" + directBytes());
            System.out.println("blocked");

            for (int i = 0; i < SESSION_COUNT; i++) {
                receiveAll(fast, fast.createQueue("q" + i), counts.get(i).get());
                senders.get(i).close();
            }
            slow.close();
            fast.close();
        }

        private static int sendUntilBlocked(JMSContext sender, Queue queue) {
            JMSProducer producer = sender.createProducer().setAsync(new Application());
            for (int count = 0; ; count++) {
                try {
                    producer.send(queue, body(count, 10_000));
                } catch (ResourceAllocationRuntimeException e) {
                    assertEquals("EPONA-2003", e.getErrorCode());
                    return count;
                }
            }
        }

        private static void echo(JMSContext context, int length) {
            Queue queue = context.createQueue("echo");
            context.createProducer().send(queue, body(0, length));
            try (JMSConsumer consumer = context.createConsumer(queue)) {
                assertArrayEquals(body(0, length), consumer.receiveBody(byte[].class, 30_000));
            }
        }

        private static void receiveAll(JMSContext context, Queue queue, int count) {
            try (JMSConsumer consumer = context.createConsumer(queue)) {
                for (int i = 0; i < count; i++) {
                    assertArrayEquals(body(i, 10_000), consumer.receiveBody(byte[].class, 30_000));
                }
                assertNull(consumer.receiveNoWait());
            }
        }

        private static byte[] body(int number, int length) {
            byte[] body = new byte[length];
            Arrays.fill(body, (byte) number);
            return body;
        }

        private static long directBytes() {
            return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                    .sum();
        }

        private static void exit(Throwable failure) {
            LoggerFactory.getLogger(Application.class).error("application failed", failure);
            Runtime.getRuntime().halt(1);
        }

        @Override
        public void onCompletion(Message message) {}

        @Override
        public void onException(Message message, Exception e) {
            exit(e);
        }
    }
}
