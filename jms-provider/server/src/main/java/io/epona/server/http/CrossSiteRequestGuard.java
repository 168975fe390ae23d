package io.epona.server.http;

import io.epona.protocol.transport.DnsRebinding;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Set;

/** Protects the HTTP port against cross-site request forgery (CSRF) and DNS rebinding. */
final class CrossSiteRequestGuard {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    private final String ownName;

    private final boolean checksHostName;

    /**
     * Creates the guard of one port.
     *
     * @param ownName the configured host name or address of the port
     * @param checksHostName whether other names are rejected, which stops DNS rebinding. A port with TLS and logins
     *     needs no such check: a browser has neither a valid certificate nor credentials for the attacker's name.
     */
    CrossSiteRequestGuard(String ownName, boolean checksHostName) {
        this.checksHostName = checksHostName;
        this.ownName = ownName;
    }

    void check(String method, HttpHeaders headers) throws HttpException {
        String host = headers.get("Host");
        if (host == null) {
            // Browsers always send a Host header.
            return;
        }
        if (checksHostName && DnsRebinding.isPossible(host, ownName)) {
            throw new HttpException(
                    HttpException.FORBIDDEN, "Host header must be an IP address, localhost or http.host: host=" + host);
        }
        if (SAFE_METHODS.contains(method)) {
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
            throw new HttpException(HttpException.FORBIDDEN, "cross-site request rejected: origin=" + origin);
        }
    }
}
