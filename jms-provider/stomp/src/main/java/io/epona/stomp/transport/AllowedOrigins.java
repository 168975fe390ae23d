package io.epona.stomp.transport;

import java.util.List;
import java.util.Locale;

/**
 * Decides which web pages may open a WebSocket. A browser lets any page connect to any address, with the user's network
 * access and client certificate, but always names the page's origin.
 */
public final class AllowedOrigins {
    private final List<String> origins;

    /** @param origins {@code *} for all; empty for the pages of the host to which the browser has connected */
    public AllowedOrigins(List<String> origins) {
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
