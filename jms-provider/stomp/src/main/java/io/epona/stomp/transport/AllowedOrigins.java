package io.epona.stomp.transport;

import io.epona.protocol.transport.DnsRebinding;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Decides which web pages may open a WebSocket. A browser lets any page connect to any address, with the user's network
 * access and client certificate, but always names the page's origin.
 */
public final class AllowedOrigins {
    private final List<String> origins;
    private final String ownName;
    private final BooleanSupplier isOpen;

    /**
     * Creates the rules of one port.
     *
     * @param origins {@code *} for all; empty for the pages of the host to which the browser has connected
     * @param ownName the configured host name or address of the port
     * @param isOpen whether a client needs neither TLS nor a login, each of which stops DNS rebinding
     */
    public AllowedOrigins(List<String> origins, String ownName, BooleanSupplier isOpen) {
        this.ownName = ownName;
        this.isOpen = isOpen;
        this.origins = origins.stream().map(AllowedOrigins::normalize).toList();
    }

    /**
     * @param origin null if the client is not a browser
     * @param host the request's {@code Host} header
     */
    boolean allows(String origin, String host) {
        if (origin == null || origins.contains("*")) {
            return true;
        } else if (!origins.isEmpty()) {
            return origins.contains(normalize(origin));
        }
        // A page that came over HTTPS can open a WebSocket only with TLS, which a proxy may have terminated.
        if (!origin.startsWith("https://") && isOpen.getAsBoolean() && DnsRebinding.isPossible(host, ownName)) {
            return false;
        }
        int scheme = origin.indexOf("://");
        return scheme > 0 && withoutPort(origin.substring(scheme + 3)).equalsIgnoreCase(withoutPort(host));
    }

    private static String normalize(String origin) {
        String lower = origin.toLowerCase(Locale.ROOT);
        boolean hasDefaultPort = lower.startsWith("http://") && lower.endsWith(":80")
                || lower.startsWith("https://") && lower.endsWith(":443");
        return hasDefaultPort ? withoutPort(lower) : lower;
    }

    private static String withoutPort(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }
}
