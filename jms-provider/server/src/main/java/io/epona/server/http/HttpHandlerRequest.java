package io.epona.server.http;

import io.epona.broker.replica.ClusterView;
import io.epona.protocol.report.SiteRow;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** An HTTP request as a handler sees it. All parameters are in the query string. Confined to one thread. */
public final class HttpHandlerRequest implements AutoCloseable {
    private static final Pattern SERVER = Pattern.compile("(?i)^https?://[^/?]*");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    /** The parameters that are names, which may consist of spaces. */
    private static final Set<String> NAMES = Set.of("queue", "target", "topic", "subscription", "clientId");

    private final HttpHeaders headers;
    private final HttpPeer peer;
    private final HttpUserConnectionCache connections;
    private final Map<String, List<String>> parameters = new LinkedHashMap<>();
    private final Set<Integer> missingShards = new TreeSet<>();
    private byte[] body = {};
    /** Null until a handler needs it. */
    private HttpUserBrokerConnection connection;

    /**
     * Parses a request target.
     *
     * @param target the path and query, in absolute form if it comes from a proxy
     * @throws HttpException if the target is malformed
     */
    HttpHandlerRequest(String target, HttpHeaders headers, HttpPeer peer, HttpUserConnectionCache connections)
            throws HttpException {
        this.headers = headers;
        this.peer = peer;
        this.connections = connections;
        int questionMark = target.indexOf('?');
        if (!pathOf(target).startsWith("/")) {
            throw new HttpException(HttpException.BAD_REQUEST, "request target must have a path: " + target);
        }
        if (questionMark >= 0 && questionMark < target.length() - 1) {
            for (String parameter : target.substring(questionMark + 1).split("&")) {
                if (parameter.isEmpty()) {
                    continue;
                }
                int equals = parameter.indexOf('=');
                String name = decoded(equals < 0 ? parameter : parameter.substring(0, equals));
                parameters
                        .computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(equals < 0 ? "" : decoded(parameter.substring(equals + 1)));
            }
        }
    }

    /**
     * Rejects any input that a modifying handler would silently ignore. An ignored filter would widen the change, for
     * example from one message to a whole queue.
     */
    void requireStrict(HttpRoute route, byte[] content) throws HttpException {
        List<String> known = new ArrayList<>(route.parameters());
        known.addAll(route.repeatable());
        if (route.readsBody()) {
            body = content;
        } else if (!isEmpty(content)) {
            throw badRequest("parameters belong in the query string, not in the body: known=" + known);
        }
        for (Map.Entry<String, List<String>> parameter : parameters.entrySet()) {
            String name = parameter.getKey();
            if (!known.contains(name)) {
                throw badRequest("unknown parameter: name=" + name + " known=" + known);
            } else if (parameter.getValue().size() > 1 && !route.repeatable().contains(name)) {
                throw badRequest("parameter is repeated: name=" + name);
            } else if (parameter.getValue().stream()
                    .anyMatch(NAMES.contains(name) ? String::isEmpty : String::isBlank)) {
                throw badRequest("parameter is empty, give it a value or leave it out: name=" + name);
            }
        }
    }

    /** Some JSON clients send an empty object if there is nothing to send. */
    private static boolean isEmpty(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1).strip();
        return text.isEmpty() || text.equals("{}");
    }

    private static HttpException badRequest(String problem) {
        return new HttpException(HttpException.BAD_REQUEST, problem);
    }

    /** The path of a request target, without server and query. */
    static String pathOf(String target) {
        String local = SERVER.matcher(target).replaceFirst("");
        int questionMark = local.indexOf('?');
        return questionMark < 0 ? local : local.substring(0, questionMark);
    }

    private static String decoded(String text) throws HttpException {
        try {
            // The request line arrives as one character per byte, and curl sends UTF-8 without percent-encoding it.
            byte[] bytes = URLDecoder.decode(text, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "malformed parameter: " + text + " reason=" + e.getMessage(), e);
        }
    }

    /** Authenticates the caller, and returns their connection to the broker. */
    public HttpUserBrokerConnection connection() throws HttpException {
        if (connection == null) {
            connection = connections.acquire(header("Authorization"), peer, true);
            connection.collectMissingShards(missingShards);
        }
        return connection;
    }

    /** The unreachable shards that the response leaves out so far. The listings of {@link #connection} add to it. */
    public Set<Integer> missingShards() {
        return missingShards;
    }

    /** Like {@link #connection}, but to this broker alone, whatever the state of other shards. */
    HttpUserBrokerConnection loginWithoutRouting() throws HttpException {
        if (connection == null) {
            connection = connections.acquire(header("Authorization"), peer, false);
        }
        return connection;
    }

    /**
     * Rejects a caller whom the broker would not accept. A follower or standby, which has no broker, accepts only
     * monitors.
     */
    public void authenticate() throws HttpException {
        if (connections.isPassive()) {
            requireMonitor();
        } else {
            connection();
        }
    }

    /** {@linkplain #authenticate Authenticates} the caller, and returns who they are. */
    public HttpCaller caller() throws HttpException {
        authenticate();
        return connections.caller(header("Authorization"), peer);
    }

    /** Returns the body, which is empty unless the route {@linkplain HttpRoute#readsBody reads it}. */
    public byte[] body() {
        return body;
    }

    /** Returns a connection that reads all reports, whoever the caller is. */
    HttpUserBrokerConnection loginAsMonitor() throws HttpException {
        if (connection == null) {
            connection = connections.acquireMonitor();
        }
        return connection;
    }

    /** The cluster as this node sees it, if the sender may monitor it. Works on a follower, too. */
    public ClusterView cluster() throws HttpException {
        return connections.cluster(header("Authorization"), peer);
    }

    /** The status of this site if it is not the primary, for a sender who may monitor it. */
    public Optional<SiteRow> passiveSite() throws HttpException {
        return connections.passiveSite(header("Authorization"), peer);
    }

    /** Rejects a sender who may not monitor this node. Needs no broker. */
    void requireMonitor() throws HttpException {
        connections.requireMonitor(header("Authorization"), peer);
    }

    /** Releases the login. The port calls this after the response body has been generated. */
    @Override
    public void close() {
        if (connection != null) {
            connection.collectMissingShards(null);
            connection.close();
            connection = null;
        }
    }

    /** Returns null if the header is absent. */
    String header(String name) {
        return headers.get(name);
    }

    /** Returns all values of a parameter, or an empty list. */
    public List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /** Returns the first value of a parameter, or the default. */
    public String text(String name, String defaultValue) {
        List<String> values = all(name);
        return values.isEmpty() ? defaultValue : values.getFirst();
    }

    /** Returns the value of a required parameter. */
    public String require(String name) throws HttpException {
        String value = text(name, "");
        if (value.isEmpty()) {
            throw new HttpException(HttpException.BAD_REQUEST, "parameter is missing: " + name);
        }
        return value;
    }

    /** Returns a boolean parameter, which defaults to false. */
    public boolean flag(String name) throws HttpException {
        String value = text(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw badRequest("parameter must be true or false: " + name + "=" + value);
        }
        return value.equals("true");
    }

    /** Returns an integer parameter in the range from 0 to {@code max}. */
    public int number(String name, int defaultValue, int max) throws HttpException {
        String value = text(name, Integer.toString(defaultValue));
        if (!NUMBER.matcher(value).matches() || Integer.parseInt(value) > max) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "parameter must be 0 to " + max + ": " + name + "=" + value);
        }
        return Integer.parseInt(value);
    }
}
