package io.epona.server.http;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** User and password from HTTP Basic; both null for an anonymous request. */
record HttpBasicCredentials(String user, String password) {
    private static final String BASIC = "basic ";

    /** @param header the value of {@code Authorization}; null or empty for none */
    static HttpBasicCredentials parse(String header) throws HttpException {
        if (header == null || header.isEmpty()) {
            return new HttpBasicCredentials(null, null);
        }
        if (header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            try {
                byte[] decoded = Base64.getDecoder()
                        .decode(header.substring(BASIC.length()).strip());
                String text = new String(decoded, StandardCharsets.UTF_8);
                int colon = text.indexOf(':');
                if (colon > 0) {
                    return new HttpBasicCredentials(text.substring(0, colon), text.substring(colon + 1));
                }
            } catch (IllegalArgumentException e) {
                throw new HttpException(HttpException.UNAUTHORIZED, "credentials are not valid Base64", e);
            }
        }
        throw new HttpException(HttpException.UNAUTHORIZED, "HTTP Basic authentication is required");
    }

    boolean isAnonymous() {
        return user == null;
    }

    @Override
    public String toString() {
        return "HttpBasicCredentials{user=" + user + "}";
    }
}
