package io.epona.ra;

import io.epona.demo.appserver.ApplicationServer;
import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A WildFly with a request-reply bean, on the adapter and broker of {@code epona} or {@code artemis}. */
final class RequestReplyServer implements AutoCloseable {
    static final Path RESOURCES = Path.of("src", "test", "resources");

    private final Path directory;
    private final String provider;
    private final BenchmarkTarget broker;
    private final RequestReplyLoad questions;
    private ApplicationServer server;

    /**
     * Starts the broker.
     *
     * @param directory an empty one
     */
    RequestReplyServer(Path directory, String provider) throws Exception {
        this.directory = directory;
        this.provider = provider;
        broker = BenchmarkTarget.start(PresetRegistry.named(provider), directory);
        questions = new RequestReplyLoad(broker.connector(false).connect());
    }

    /**
     * Starts the server.
     *
     * @param built the locations of server and adapter
     * @param descriptor the bean's deployment descriptor
     * @param commands additional CLI commands
     */
    void start(ApplicationServerDemoSettings built, String descriptor, String commands)
            throws IOException, InterruptedException {
        String own =
                Files.readString(RESOURCES.resolve(provider.equals("epona") ? "wildfly.cli" : "figures/artemis.cli"));
        ApplicationServerDemoSettings settings = new ApplicationServerDemoSettings(
                built.mainClass(),
                built.home(),
                Files.writeString(directory.resolve("configuration.cli"), own + commands),
                built.adapter(),
                application(descriptor),
                0);
        String url = broker.broker().orElseThrow().factory().url();
        int port = URI.create(url).getPort();
        server = ApplicationServer.of(built.home(), Files.createDirectory(directory.resolve("server")), port);
        server.prepare(settings);
        server.start(url, List.of("-Dartemis.port=" + port));
    }

    private Path application(String descriptor) throws IOException {
        String bean = "io/epona/figures/ReplyBean.class";
        return CrashArchives.write(
                directory.resolve("answers.jar"),
                Map.of(
                        bean,
                        Files.readAllBytes(Path.of("target", "test-classes").resolve(bean)),
                        "META-INF/ejb-jar.xml",
                        descriptor.getBytes(StandardCharsets.UTF_8),
                        "META-INF/beans.xml",
                        Files.readAllBytes(Path.of("target/test-classes/META-INF/beans.xml"))));
    }

    RequestReplyLoad questions() {
        return questions;
    }

    @Override
    public void close() throws JMSException {
        try (broker;
                questions) {
            if (server != null) {
                server.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
