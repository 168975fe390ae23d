package io.epona.server.http;

import io.epona.broker.replica.ClusterView;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What is asked. All parameters are in the query string. Confined to one thread. */
public final class Request implements AutoCloseable {
    private static final Pattern SERVER = Pattern.compile("(?i)^https?://[^/?]*");

    private final HttpHeaders headers;
    private final String address;
    private final Logins logins;
    private final Map<String, List<String>> parameters = new LinkedHashMap<>();
    /** Null until a handler needs it. */
    private Login login;

    /**
     * Reads what is asked.
     *
     * @param target path and parameters, perhaps behind the server's name, as a proxy says it
     * @param address where whoever asks is
     * @throws HttpException if that is not understood
     */
    Request(String target, HttpHeaders headers, String address, Logins logins) throws HttpException {
        this.headers = headers;
        this.address = address;
        this.logins = logins;
        int mark = target.indexOf('?');
        if (!pathOf(target).startsWith("/")) {
            throw new HttpException(HttpException.BAD_REQUEST, "address must have a path: " + target);
        }
        if (mark >= 0 && mark < target.length() - 1) {
            for (String parameter : target.substring(mark + 1).split("&")) {
                if (parameter.isEmpty()) {
                    continue;
                }
                int equals = parameter.indexOf('=');
                String name = decoded(equals < 0 ? parameter : parameter.substring(0, equals));
                parameters
                        .computeIfAbsent(name, key -> new ArrayList<>())
                        .add(equals < 0 ? "" : decoded(parameter.substring(equals + 1)));
            }
        }
    }

    /**
     * Rejects whatever a page that changes something would silently ignore. An ignored filter would widen the change, as from one
     * message to a whole queue.
     *
     * @param known the parameters that the page reads
     */
    void requireStrict(List<String> known, boolean hasBody) throws HttpException {
        if (hasBody) {
            throw badRequest("parameters belong in the query string, not in the body: known=" + known);
        }
        for (Map.Entry<String, List<String>> parameter : parameters.entrySet()) {
            String name = parameter.getKey();
            if (!known.contains(name)) {
                throw badRequest("unknown parameter: name=" + name + " known=" + known);
            } else if (parameter.getValue().size() > 1) {
                throw badRequest("parameter is repeated: name=" + name);
            } else if (parameter.getValue().get(0).isBlank()) {
                throw badRequest("parameter is empty, give it a value or leave it out: name=" + name);
            }
        }
    }

    private static HttpException badRequest(String problem) {
        return new HttpException(HttpException.BAD_REQUEST, problem);
    }

    /** The path of a request target, without server and query. */
    static String pathOf(String target) {
        String local = SERVER.matcher(target).replaceFirst("");
        int mark = local.indexOf('?');
        return mark < 0 ? local : local.substring(0, mark);
    }

    private static String decoded(String text) throws HttpException {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "parameter not understood: " + text + " reason=" + e.getMessage(), e);
        }
    }

    /** Asks the broker as whoever sent the request. */
    public Login login() throws HttpException {
        if (login == null) {
            login = logins.acquire(header("Authorization"), address);
        }
        return login;
    }

    /** The cluster as this node sees it, if the sender may monitor it. Works on a follower, too. */
    public ClusterView cluster() throws HttpException {
        return logins.cluster(header("Authorization"), address);
    }

    /** Releases the login. The port calls this after the response body has been generated. */
    @Override
    public void close() {
        if (login != null) {
            login.close();
            login = null;
        }
    }

    /** Null if it is not there. */
    String header(String name) {
        return headers.get(name);
    }

    /** All values of a parameter, none if it is not there. */
    public List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /** The value of a parameter. */
    public String text(String name, String defaultValue) {
        List<String> values = all(name);
        return values.isEmpty() ? defaultValue : values.get(0);
    }

    /** The value of a parameter that must be there. */
    public String require(String name) throws HttpException {
        String value = text(name, "");
        if (value.isEmpty()) {
            throw new HttpException(HttpException.BAD_REQUEST, "parameter is missing: " + name);
        }
        return value;
    }

    /** The value of a parameter that is {@code true} or {@code false}; false if it is not there. */
    public boolean flag(String name) throws HttpException {
        String value = text(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw badRequest("parameter must be true or false: " + name + "=" + value);
        }
        return value.equals("true");
    }

    /** The value of a parameter that is a number from 0 to a limit. */
    public int number(String name, int defaultValue, int max) throws HttpException {
        String value = text(name, Integer.toString(defaultValue));
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) > max) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "parameter must be 0 to " + max + ": " + name + "=" + value);
        }
        return Integer.parseInt(value);
    }
}
