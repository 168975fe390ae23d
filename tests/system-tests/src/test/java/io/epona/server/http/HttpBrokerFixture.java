package io.epona.server.http;

import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A broker, in memory by default, with its HTTP port and an HTTP client. */
public final class HttpBrokerFixture implements AutoCloseable {
    public static final String PASSWORD = "correct horse";

    private static final int DEADLINE_MS = 30_000;

    private final HttpClient client = HttpClient.newHttpClient();
    private final ServerConfiguration configuration;
    private final ManagementHttpServer http;
    private EponaBroker broker;

    /**
     * Creates a port whose broker is not yet started.
     *
     * @param users the users file, null for none
     * @param more additional routes, which may replace the console's
     */
    public HttpBrokerFixture(Path users, HttpRoute... more) throws Exception {
        this(users, DEADLINE_MS, more);
    }

    /** @param timeoutMs after which the port disconnects a client that does not send or read */
    HttpBrokerFixture(Path users, long timeoutMs, HttpRoute... more) throws Exception {
        this(timeoutMs, ServerConfiguration.defaults().override(ConfigKey.USERS, users), more);
    }

    /** Creates the ports of a configuration, whose broker is not yet started. */
    public static HttpBrokerFixture of(ServerConfiguration settings) throws Exception {
        return new HttpBrokerFixture(DEADLINE_MS, settings);
    }

    private HttpBrokerFixture(long timeoutMs, ServerConfiguration settings, HttpRoute... more) throws Exception {
        configuration = settings.override(ConfigKey.PORT, 0).override(ConfigKey.MEMORY, true);
        List<HttpRoute> routes = new ArrayList<>(ConsoleRoutes.routes(configuration));
        routes.addAll(List.of(more));
        http = ManagementHttpServer.open(configuration, routes, timeoutMs);
    }

    public static void addUser(Path file, String name, String... roles) throws IOException {
        ScramVerifier verifier = ScramVerifier.of(PASSWORD.toCharArray(), ScramVerifier.MIN_ITERATIONS);
        UsersFile.add(file, new User(name, verifier, Set.of(roles)));
    }

    /** Makes the broker store its messages on disk. */
    public HttpBrokerFixture onDisk(Path directory) throws Exception {
        configuration.override(ConfigKey.MEMORY, false).override(ConfigKey.DATA, directory);
        return this;
    }

    /** Makes the broker use a permissions file. */
    public HttpBrokerFixture withRights(Path file) throws Exception {
        configuration.override(ConfigKey.RIGHTS, file);
        return this;
    }

    public HttpBrokerFixture withQuotas(Path file) throws Exception {
        configuration.override(ConfigKey.QUOTAS, file);
        return this;
    }

    public HttpBrokerFixture start() throws Exception {
        broker = BrokerConfigurer.builder(configuration).vmName(http.vmName()).start();
        http.onStarted(broker);
        return this;
    }

    public EponaBroker broker() {
        return broker;
    }

    public String url() {
        return http.url();
    }

    URI url(String path) {
        return URI.create(http.url()).resolve(path);
    }

    /** @param user null for none */
    public HttpResponse<String> ask(String method, String path, String user, String... headers)
            throws IOException, InterruptedException {
        return ask(HttpRequest.newBuilder(url(path)).method(method, BodyPublishers.noBody()), path, user, headers);
    }

    /** @param user null for none */
    public HttpResponse<String> post(String path, String user, byte[] body, String... headers)
            throws IOException, InterruptedException {
        return ask(HttpRequest.newBuilder(url(path)).POST(BodyPublishers.ofByteArray(body)), path, user, headers);
    }

    private HttpResponse<String> ask(HttpRequest.Builder request, String path, String user, String... headers)
            throws IOException, InterruptedException {
        if (user != null) {
            byte[] credentials = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            // The timeout of a request covers only the headers of its response.
            return client.sendAsync(request.build(), BodyHandlers.ofString()).get(DEADLINE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("request failed: path=" + path, e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("no complete response: path=" + path, e);
        }
    }

    public HttpResponse<String> askProbePort(String method, String path) {
        try {
            return ask(method, URI.create(http.probeUrl()).resolve(path).toString(), null);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("request failed: path=" + path, e);
        }
    }

    /** Sends raw bytes on a new socket, which has a read timeout and a small receive buffer. */
    public static Socket send(String url, String request) throws IOException {
        URI uri = URI.create(url);
        Socket socket = new Socket();
        socket.setSoTimeout(DEADLINE_MS);
        socket.setReceiveBufferSize(64 * 1024);
        socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), DEADLINE_MS);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Reads the status code and leaves the rest of the response unread. */
    public static int status(Socket socket) throws IOException {
        String start =
                new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
        return Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    }

    /** Sends raw bytes, and returns all that arrives until the port closes the socket. */
    String raw(String request) throws IOException {
        try (Socket socket = send(url(), request)) {
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return ask("GET", path, null);
    }

    @Override
    public void close() {
        if (broker != null) {
            broker.close();
        }
        http.close();
    }
}
