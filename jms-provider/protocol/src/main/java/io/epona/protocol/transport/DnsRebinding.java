package io.epona.protocol.transport;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The check of the {@code Host} header on ports that a browser can reach. The owner of a web page can point the page's
 * name at the broker, whereupon the browser treats both as one site.
 */
public final class DnsRebinding {
    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.%]+\\]");
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private DnsRebinding() {}

    /**
     * Whether a stranger could control the name in a request.
     *
     * @param host the value of the header, with or without a port
     * @param ownName the configured host name or address of the port
     */
    public static boolean isPossible(String host, String ownName) {
        String name = PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
        return !ADDRESS.matcher(name).matches() && !name.equals("localhost") && !name.equalsIgnoreCase(ownName);
    }
}
