package io.epona.system.permission;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;

/** A broker with all its ports, an administrator who prepares each attempt, and the two users who make them. */
final class Deployment implements AutoCloseable {
    static final String ADMIN = "root";
    /** Has the role {@code tested}. */
    static final String USER = "user";
    /** Has the roles {@code tested} and {@code monitor}. */
    static final String MONITOR = "watcher";

    static final String PASSWORD = HttpBrokerFixture.PASSWORD;

    final Path directory;
    final HttpBrokerFixture http;
    final EponaAdmin admin;
    final JMSContext jms;

    private final FrameProxy proxy;

    /** @param seenFrames is given the template of each frame to or from a client of {@link #uri} */
    Deployment(Path parent, Set<Integer> seenFrames) throws Exception {
        directory = Files.createTempDirectory(parent, "broker");
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, ADMIN, "admin");
        HttpBrokerFixture.addUser(users, USER, "tested");
        HttpBrokerFixture.addUser(users, MONITOR, "tested", "monitor");
        Files.writeString(passwordFile(), PASSWORD);
        http = HttpBrokerFixture.of(ServerConfiguration.defaults()
                        .override(ConfigKey.USERS, users)
                        .override(ConfigKey.HTTP_PORT, 0)
                        .override(ConfigKey.AMQP_PORT, 0)
                        .override(ConfigKey.STOMP_PORT, 0)
                        .override(ConfigKey.SEGMENT_LENGTH, 256 * 1024))
                .onDisk(directory.resolve("data"))
                .withRights(writeRules(""))
                .start();
        admin = EponaAdmin.connect(broker().uri(), ADMIN, PASSWORD);
        jms = new EponaConnectionFactory(broker().uri(), ADMIN, PASSWORD).createContext();
        proxy = new FrameProxy(URI.create(broker().uri()).getPort());
        proxy.rule((_, template, frame) -> {
            seenFrames.add(template);
            return frame.limit();
        });
    }

    EponaBroker broker() {
        return http.broker();
    }

    String uri() {
        return proxy.uri();
    }

    Path passwordFile() {
        return directory.resolve("password.txt");
    }

    void setRules(String rules) throws Exception {
        writeRules(rules);
        broker().reload();
    }

    private Path writeRules(String rules) throws IOException {
        Path draft = Files.writeString(directory.resolve("draft.txt"), "# Rules\n" + rules);
        return Files.move(draft, directory.resolve("rights.txt"), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        jms.close();
        admin.close();
        proxy.close();
        http.close();
    }
}
