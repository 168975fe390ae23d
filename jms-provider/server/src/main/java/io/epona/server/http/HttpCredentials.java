package io.epona.server.http;

import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The credentials of a request: user and password from HTTP Basic, both null for an anonymous request.
 *
 * @param isToken whether the password is a bearer token; the user is then only a placeholder
 */
record HttpCredentials(String user, String password, boolean isToken) {
    static final String BASIC_REQUIRED = "HTTP Basic authentication is required";

    private static final String BASIC = "basic ";
    private static final String BEARER = "bearer ";

    /**
     * @param header the value of {@code Authorization}; null or empty for none
     * @param users decide whether the password of HTTP Basic is a token
     */
    static HttpCredentials parse(String header, Optional<Users> users) throws HttpException {
        if (header == null || header.isEmpty()) {
            return new HttpCredentials(null, null, false);
        } else if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return ofToken(header.substring(BEARER.length()).strip());
        }
        if (header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            try {
                byte[] decoded = Base64.getDecoder()
                        .decode(header.substring(BASIC.length()).strip());
                String text = new String(decoded, StandardCharsets.UTF_8);
                int colon = text.indexOf(':');
                String password = text.substring(colon + 1);
                Optional<String> token = users.flatMap(known -> known.tokenIn(password));
                if (token.isPresent()) {
                    return ofToken(token.get());
                } else if (colon > 0) {
                    return new HttpCredentials(text.substring(0, colon), password, false);
                }
            } catch (IllegalArgumentException e) {
                throw new HttpException(HttpException.UNAUTHORIZED, "credentials are not valid Base64", e);
            }
        }
        throw new HttpException(HttpException.UNAUTHORIZED, BASIC_REQUIRED);
    }

    /** Drops any name, so that a valid token cannot reset the backoff of somebody's password. */
    private static HttpCredentials ofToken(String token) {
        return new HttpCredentials("(token)", token, true);
    }

    /** Returns the name if it is valid. A line break in it could forge an entry of a log. */
    String checkedUser() throws HttpException {
        try {
            User.checkName(user);
            return user;
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.UNAUTHORIZED, e.getMessage(), e);
        }
    }

    boolean isAnonymous() {
        return user == null;
    }

    @Override
    public String toString() {
        return "HttpCredentials{user=" + user + "}";
    }
}
