package io.epona.server.http;

import io.epona.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps web pages of others from using the browser of somebody who may ask this port: such a page can have requests sent
 * here, and can give a name of its own this address.
 */
final class Guard {
    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.%]+\\]");
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    private static final Set<String> HARMLESS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    private final String ownName;

    private final boolean isLocal;

    /**
     * A guard of one port.
     *
     * @param ownName the name or address that the port was given
     * @param isLocal whether only this machine can ask, perhaps without a password. Elsewhere the certificate has the names
     */
    Guard(String ownName, boolean isLocal) {
        this.isLocal = isLocal;
        this.ownName = ownName.toLowerCase(Locale.ROOT);
    }

    void check(String method, HttpHeaders headers) throws HttpException {
        String host = headers.get("Host");
        if (host == null) {
            // No browser sends such a request.
            return;
        }
        String name = PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
        if (isLocal && !ADDRESS.matcher(name).matches() && !name.equals("localhost") && !name.equals(ownName)) {
            throw new HttpException(
                    HttpException.FORBIDDEN, "call this port by its address or by http.host: host=" + host);
        }
        if (HARMLESS.contains(method)) {
            return;
        }
        String site = headers.get("Sec-Fetch-Site");
        String origin = headers.get("Origin");
        boolean isOwn = site == null
                ? origin == null
                        || origin.equalsIgnoreCase("http://" + host)
                        || origin.equalsIgnoreCase("https://" + host)
                : OWN_SITES.contains(site);
        if (!isOwn) {
            throw new HttpException(HttpException.FORBIDDEN, "another site's page sent this: origin=" + origin);
        }
    }
}
