package io.epona.perf.peer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Starts a third-party broker from the class path, and exits when standard input closes so that it never outlives the
 * harness. Arguments: {@code artemis broker.xml}, {@code classic broker:(…)},
 * {@code kafka server.properties clusterId}, {@code rocketmq namesrv.properties broker.properties}, or
 * {@code main class argument…}.
 */
public final class ThirdPartyBrokerMain {
    private ThirdPartyBrokerMain() {}

    /** Starts the broker that the first argument names. */
    public static void main(String[] arguments) throws Exception {
        endWithStandardInput();
        // Otherwise the thread that waits for standard input would keep a broker that failed to start alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
            thread.getThreadGroup().uncaughtException(thread, e);
            Runtime.getRuntime().halt(1);
        });
        switch (arguments[0]) {
            case "artemis" -> startArtemis(Path.of(arguments[1]));
            case "classic" -> startClassic(arguments[1]);
            case "kafka" -> startKafka(arguments[1], arguments[2]);
            case "rocketmq" -> startRocketMq(arguments[1], arguments[2]);
            case "main" -> startMain(arguments[1], Arrays.copyOfRange(arguments, 2, arguments.length));
            default -> throw new IllegalArgumentException("unknown broker: name=" + arguments[0]);
        }
    }

    private static void startArtemis(Path configuration) throws ReflectiveOperationException {
        Class<?> type = Class.forName("org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ");
        Object broker = type.getConstructor().newInstance();
        type.getMethod("setConfigResourcePath", String.class)
                .invoke(broker, configuration.toUri().toString());
        type.getMethod("start").invoke(broker);
    }

    private static void startClassic(String uri) throws ReflectiveOperationException {
        Class<?> type = Class.forName("org.apache.activemq.broker.BrokerFactory");
        Object broker = type.getMethod("createBroker", URI.class).invoke(null, URI.create(uri));
        broker.getClass().getMethod("start").invoke(broker);
    }

    private static void startKafka(String configuration, String clusterId) throws ReflectiveOperationException {
        String[] format = {"format", "--config", configuration, "--cluster-id", clusterId};
        Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, PrintStream.class)
                .invoke(null, format, new PrintStream(OutputStream.nullOutputStream()));
        startMain("kafka.Kafka", new String[] {configuration});
    }

    /** The name server, which is idle during a measurement, shares the broker's process. */
    private static void startRocketMq(String nameServerConfiguration, String brokerConfiguration)
            throws ReflectiveOperationException {
        Class<?> nameServer = Class.forName("org.apache.rocketmq.namesrv.NamesrvStartup");
        nameServer.getMethod("main0", String[].class).invoke(null, (Object)
                new String[] {"-c", nameServerConfiguration});
        Class<?> startup = Class.forName("org.apache.rocketmq.broker.BrokerStartup");
        Object broker = startup.getMethod("createBrokerController", String[].class)
                .invoke(null, (Object) new String[] {"-c", brokerConfiguration});
        disableReplicationListener(
                broker.getClass().getMethod("getMessageStore").invoke(broker));
        startup.getMethod("start", broker.getClass()).invoke(null, broker);
    }

    /** Even without replicas, RocketMQ would listen for them on all interfaces, and no setting changes that. */
    private static void disableReplicationListener(Object store) throws ReflectiveOperationException {
        Field field = store.getClass().getDeclaredField("haService");
        field.setAccessible(true);
        Object service = field.get(store);
        field.set(
                store,
                Proxy.newProxyInstance(
                        field.getType().getClassLoader(),
                        new Class<?>[] {field.getType()},
                        (_, method, arguments) ->
                                method.getName().equals("start") ? null : method.invoke(service, arguments)));
    }

    private static void startMain(String className, String[] arguments) throws ReflectiveOperationException {
        Method main = Class.forName(className).getMethod("main", String[].class);
        main.invoke(null, (Object) arguments);
    }

    private static void endWithStandardInput() {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) {
                            // Discard input until end of stream.
                        }
                    } catch (IOException _) {
                        // Treat a read error as end of stream.
                    }
                    Runtime.getRuntime().halt(0);
                },
                "end-with-stdin");
        // Not a daemon: some brokers have only daemon threads and rely on their main class to keep the JVM alive.
        thread.start();
    }
}
