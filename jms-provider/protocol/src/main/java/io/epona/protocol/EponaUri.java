package io.epona.protocol;

import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsFiles;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * A parsed connection URI: {@code epona://host1:7667,host2:7667?option=value&…}, {@code epona+tls://…} or {@code
 * vm://name?…}.
 *
 * @param hosts the brokers to try in turn; empty for a broker in this JVM
 * @param vmName the name of the broker in this JVM, null for TCP
 * @param texts the values of the string options that were given
 * @param options the values of all numeric options
 * @param tls the TLS settings, null without TLS
 */
public record EponaUri(
        List<Host> hosts, String vmName, Map<UriText, String> texts, Map<UriOption, Integer> options, ClientTls tls) {
    /** The URI of a broker with default settings on this machine. */
    public static final String DEFAULT = "epona://127.0.0.1:" + Protocol.DEFAULT_PORT;

    private static final String TCP_SCHEME = "epona://";
    private static final String TLS_SCHEME = "epona+tls://";
    private static final String VM_SCHEME = "vm://";
    private static final String LZ4 = "lz4";
    private static final Map<UriText, List<String>> CHOICES = Map.of(
            UriText.AUTHENTICATION,
            List.of("scram", "ldap", "oidc"),
            UriText.COMPRESSION,
            List.of("none", LZ4),
            UriText.FOREIGN_SYNTAX,
            List.of("warn", "reject", "allow"));
    private static final Set<String> CREDENTIALS = Set.of("user", "username", "password");
    /** The options with which a {@code vm://} URI that asks for routing verifies the other shards. */
    private static final Set<UriText> SHARD_TRUST = Set.of(UriText.TLS_TRUST, UriText.TLS_PASSWORD_FILE);
    /** Also that of {@code failover:(tcp://…)}. */
    private static final Pattern SCHEME = Pattern.compile("[\\w+.-]+:(//|(?=\\())");
    /** An {@code @} that is in no option's value: a password may contain a question mark. */
    private static final Pattern USER_INFO = Pattern.compile("[^=]*@");

    private static final Pattern PASSWORD = Pattern.compile("(?i)(password|passwd|pwd)\\s*=");

    /** A broker's address; the name is resolved at each attempt to connect. */
    public record Host(String name, int port) {}

    /**
     * Parses a URI.
     *
     * @throws IllegalArgumentException naming the invalid part and what is allowed
     */
    public static EponaUri parse(String uri) {
        requireScheme(uri);
        int query = uri.indexOf('?');
        String address = query < 0 ? uri : uri.substring(0, query);
        // Before any part of the URI is quoted in an error.
        if (address.indexOf('@') >= 0 || USER_INFO.matcher(uri).lookingAt()) {
            throw noCredentials("user in front of @");
        } else if (PASSWORD.matcher(uri).find()) {
            throw noCredentials(
                    uri.contains("StorePassword") ? "a keystore's password; use tlsPasswordFile" : "option password");
        }
        Map<UriOption, Integer> options = new EnumMap<>(UriOption.class);
        Map<UriText, String> texts = new EnumMap<>(UriText.class);
        if (query >= 0) {
            parseOptions(uri.substring(query + 1), texts, options);
        }
        boolean isVmRouter = address.startsWith(VM_SCHEME) && options.getOrDefault(UriOption.SHARD_ROUTING, 0) == 1;
        addDefaults(options);
        if (address.startsWith(TLS_SCHEME)) {
            return new EponaUri(parseHosts(address, TLS_SCHEME), null, texts, options, tls(texts));
        }
        for (UriText option : texts.keySet()) {
            boolean isForShards = isVmRouter && SHARD_TRUST.contains(option);
            if (option.isForTls() && !isForShards || revealsSecret(option, texts) && !address.startsWith(VM_SCHEME)) {
                throw new IllegalArgumentException(
                        "option needs a URI that begins with epona+tls://: option=" + option.key() + " uri=" + address);
            }
        }
        if (address.startsWith(VM_SCHEME)) {
            return new EponaUri(List.of(), address.substring(VM_SCHEME.length()), texts, options, null);
        }
        return new EponaUri(parseHosts(address, TCP_SCHEME), null, texts, options, null);
    }

    private static boolean revealsSecret(UriText option, Map<UriText, String> texts) {
        return option == UriText.TOKEN_FILE
                || option == UriText.AUTHENTICATION && LoginMechanism.of(texts.get(option)) != LoginMechanism.SCRAM;
    }

    /** Comes first, so that another provider's URL is not rejected for its options. Quotes nothing but the scheme. */
    private static void requireScheme(String uri) {
        boolean isVm = uri.startsWith(VM_SCHEME) && !uri.equals(VM_SCHEME) && !uri.startsWith(VM_SCHEME + "?");
        if (!isVm && !uri.startsWith(TCP_SCHEME) && !uri.startsWith(TLS_SCHEME)) {
            Matcher scheme = SCHEME.matcher(uri);
            throw new IllegalArgumentException(
                    "connection URI must start with epona://, epona+tls:// or vm:// and name an "
                            + "Epona broker, as in epona://localhost:" + Protocol.DEFAULT_PORT + ": found="
                            + (scheme.lookingAt() ? scheme.group() : "no scheme"));
        }
    }

    private static ClientTls tls(Map<UriText, String> texts) {
        if (texts.containsKey(UriText.TLS_KEY) && !texts.containsKey(UriText.TLS_CERTIFICATE)) {
            throw new IllegalArgumentException("a key needs its certificate: option=" + UriText.TLS_KEY.key()
                    + " missing=" + UriText.TLS_CERTIFICATE.key());
        }
        TlsFiles files = new TlsFiles(
                path(texts, UriText.TLS_CERTIFICATE),
                path(texts, UriText.TLS_KEY),
                path(texts, UriText.TLS_PASSWORD_FILE),
                path(texts, UriText.TLS_TRUST));
        return new ClientTls(files, texts.get(UriText.TLS_HOST_NAME));
    }

    private static Path path(Map<UriText, String> texts, UriText option) {
        String text = texts.get(option);
        return text == null ? null : Path.of(text);
    }

    /** The value of an option. */
    public int option(UriOption option) {
        return options.get(option);
    }

    /** The value of a string option, or null if it was not given. */
    public String text(UriText option) {
        return texts.get(option);
    }

    /** How a user and password authenticate. */
    public LoginMechanism loginMechanism() {
        String label = text(UriText.AUTHENTICATION);
        return label == null ? LoginMechanism.SCRAM : LoginMechanism.of(label);
    }

    /** Whether the bodies of sent messages are to be compressed. */
    public boolean isCompressing() {
        return LZ4.equals(text(UriText.COMPRESSION));
    }

    /** The JMS client id that connections get, null for none. */
    public String clientId() {
        String clientId = text(UriText.CLIENT_ID);
        return clientId == null || clientId.isEmpty() ? null : clientId;
    }

    /** This URI with another client id; unchanged if that is null. */
    public EponaUri withClientId(String clientId) {
        if (clientId == null) {
            return this;
        }
        Map<UriText, String> changed = new EnumMap<>(UriText.class);
        changed.putAll(texts);
        changed.put(UriText.CLIENT_ID, clientId);
        return new EponaUri(hosts, vmName, changed, options, tls);
    }

    /**
     * This URI with the application's key and trust material; unchanged if that is null.
     *
     * @throws IllegalArgumentException if the URI does not use TLS, or names TLS files
     */
    public EponaUri withSslContext(SSLContext context) {
        if (context == null) {
            return this;
        } else if (tls == null) {
            throw new IllegalArgumentException(
                    "an SSLContext is set, but the URI does not use TLS: start the URI with epona+tls://");
        }
        for (UriText option : texts.keySet()) {
            if (option.isForTls() && option != UriText.TLS_HOST_NAME) {
                throw new IllegalArgumentException(
                        "an SSLContext is set, and the URI names a TLS file: remove one of them: option="
                                + option.key());
            }
        }
        return new EponaUri(hosts, vmName, texts, options, new ClientTls(tls.files(), tls.hostName(), context));
    }

    private static List<Host> parseHosts(String address, String scheme) {
        List<Host> hosts = new ArrayList<>();
        for (String host : address.substring(scheme.length()).split(",", -1)) {
            hosts.add(parseHost(host, address));
        }
        return List.copyOf(hosts);
    }

    private static Host parseHost(String text, String address) {
        // An IPv6 address is in brackets, so that its colons are not mistaken for the port separator.
        int colon = text.endsWith("]") ? -1 : text.lastIndexOf(':');
        String name = colon < 0 ? text : text.substring(0, colon);
        String bare = name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
        if (bare.isBlank() || name.equals(bare) && bare.indexOf(':') >= 0 || bare.indexOf('/') >= 0) {
            throw new IllegalArgumentException("host not understood: host=" + text + " uri=" + address);
        }
        return new Host(bare, colon < 0 ? Protocol.DEFAULT_PORT : parsePort(text.substring(colon + 1), address));
    }

    private static int parsePort(String text, String address) {
        if (text.matches("\\d{1,5}")) {
            int port = Integer.parseInt(text);
            if (port >= 1 && port <= 65_535) {
                return port;
            }
        }
        throw new IllegalArgumentException("port not allowed: port=" + text + " allowed=1..65535 uri=" + address);
    }

    private static void parseOptions(String query, Map<UriText, String> texts, Map<UriOption, Integer> options) {
        for (String pair : query.split("&")) {
            int equals = pair.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(
                        "option must have the form name=value: option=" + pair.split("\\W", 2)[0]);
            }
            String key = pair.substring(0, equals);
            String value = URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8);
            Optional<UriText> text = UriText.named(key);
            if (text.isPresent()) {
                texts.put(text.get(), checkText(text.get(), value));
            } else {
                UriOption option = UriOption.named(key).orElseThrow(() -> unknown(key));
                options.put(option, option.parse(value));
            }
        }
    }

    private static void addDefaults(Map<UriOption, Integer> options) {
        if (options.containsKey(UriOption.PREFETCH_MESSAGES)) {
            options.putIfAbsent(UriOption.MAX_PREFETCH_MESSAGES, options.get(UriOption.PREFETCH_MESSAGES));
        }
        for (UriOption option : UriOption.values()) {
            options.putIfAbsent(option, option.defaultValue());
        }
        int initial = options.get(UriOption.PREFETCH_MESSAGES);
        int max = options.get(UriOption.MAX_PREFETCH_MESSAGES);
        if (max < initial) {
            throw new IllegalArgumentException("maximum prefetch is below the initial one: maxPrefetchMessages=" + max
                    + " prefetchMessages=" + initial);
        }
    }

    private static String checkText(UriText option, String value) {
        List<String> choices = CHOICES.get(option);
        if (choices != null && !choices.contains(value)) {
            throw new IllegalArgumentException("option value not allowed: option=" + option.key() + " value=" + value
                    + " allowed=" + String.join(",", choices));
        }
        // The connection name travels in a handshake frame, whose size is limited.
        int length = value.getBytes(StandardCharsets.UTF_8).length;
        if (option == UriText.CONNECTION_NAME && length > Protocol.MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("option value is too long: option=" + option.key() + " length=" + length
                    + " limit=" + Protocol.MAX_NAME_LENGTH);
        }
        return value;
    }

    /** Connection URIs are shown, logged and stored everywhere; passwords must not be. */
    private static IllegalArgumentException noCredentials(String what) {
        return new IllegalArgumentException(
                "user and password do not belong in a URI, set them on the factory or give them when connecting: found="
                        + what);
    }

    private static IllegalArgumentException unknown(String key) {
        if (CREDENTIALS.contains(key.toLowerCase(Locale.ROOT))) {
            return noCredentials("option " + key);
        }
        return new IllegalArgumentException(ForeignUriOptions.errorFor(key)
                .orElseGet(() -> "unknown option: option=" + key + " nearest=" + UriOption.nearest(key)));
    }

    /** This URI with the hosts of another. It never gives up TLS, and keeps its own TLS settings if it has any. */
    public EponaUri withHostsOf(EponaUri other) {
        ClientTls offered = other.tls != null && texts.containsKey(UriText.TLS_TRUST) ? tls(texts) : other.tls;
        return new EponaUri(other.hosts, null, texts, options, tls == null ? offered : tls);
    }

    /** The scheme and the hosts, without options; null for a broker in this JVM. */
    public String address() {
        return vmName != null
                ? null
                : hosts.stream()
                        .map(host ->
                                (host.name().contains(":") ? "[" + host.name() + "]" : host.name()) + ":" + host.port())
                        .collect(Collectors.joining(",", tls == null ? TCP_SCHEME : TLS_SCHEME, ""));
    }
}
