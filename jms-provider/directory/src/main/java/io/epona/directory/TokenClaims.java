package io.epona.directory;

import io.epona.broker.users.LoginRefusedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Interprets the claims of a verified token, whose conventions differ between issuers. */
record TokenClaims(Map<String, Object> claims) {
    /** Keycloak's values of the claim {@code typ} for tokens that are not meant for a login at all. */
    private static final Set<String> OTHER_TYPES = Set.of("Refresh", "Offline", "Logout");

    /** The claims that OAuth defines as lists with spaces between their items. */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    /** Whether it is a refresh or logout token. */
    boolean hasOtherPurpose() {
        return claims.get("typ") instanceof String type && OTHER_TYPES.contains(type);
    }

    /**
     * Returns the claim that marks an ID token. Standards require no such marker, so not every ID token is recognized.
     */
    Optional<String> idTokenMarker() {
        if ("ID".equals(claims.get("typ"))) {
            return Optional.of("typ");
        } else if ("id".equals(claims.get("token_use"))) {
            return Optional.of("token_use");
        } else if ("Bearer".equals(claims.get("typ")) || "access".equals(claims.get("token_use"))) {
            // Before version 25, Keycloak copied the nonce into its access tokens.
            return Optional.empty();
        }
        boolean hasScope = SCOPES.stream().anyMatch(claims::containsKey);
        // Entra ID names the client in every access token.
        boolean isEntraWithoutClient = has("tid") && has("uti") && !has("azp") && !has("appid");
        return Stream.of("at_hash", "c_hash")
                .filter(this::has)
                .findFirst()
                .or(() -> Optional.of("nonce").filter(name -> has(name) && !hasScope))
                .or(() -> Optional.of("tid").filter(_ -> isEntraWithoutClient && !hasScope));
    }

    private boolean has(String name) {
        return claims.containsKey(name);
    }

    /**
     * Returns a claim, or null. The name may be a path, whose dots within a name need no quotes or escapes, but may
     * have them.
     */
    Object get(String name) {
        Object claim = find(claims, name);
        return claim != null ? claim : find(claims, name.replace("\\.", ".").replace("\"", ""));
    }

    /** Any dot may be part of a name, such as a URL or a client id. */
    private static Object find(Map<?, ?> object, String path) {
        Object claim = object.get(path);
        for (int dot = path.indexOf('.'); claim == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                claim = find(inner, path.substring(dot + 1));
            }
        }
        return claim;
    }

    /**
     * Returns the groups in a claim; empty if it is absent.
     *
     * @throws LoginRefusedException if the user has groups that cannot be read from the token
     */
    Optional<Set<String>> groups(String name) throws LoginRefusedException {
        Object claim = get(name);
        if (isElsewhere(name)) {
            throw new LoginRefusedException("token only refers to its groups (overage): claim=" + name);
        } else if (claim == null) {
            return Optional.empty();
        }
        List<?> items = claim instanceof List<?> list ? list : List.of(claim);
        Set<String> groups = new HashSet<>();
        for (Object item : items) {
            if (!(item instanceof String || item instanceof Number)) {
                throw new LoginRefusedException("token's groups are not a list of names: claim=" + name);
            }
            String text = item.toString();
            groups.addAll(SCOPES.contains(name) ? List.of(text.split(" ")) : List.of(text));
        }
        return Optional.of(groups);
    }

    /** A distributed claim, or the {@code hasgroups} with which Entra ID replaces too long a list. */
    private boolean isElsewhere(String name) {
        if (claims.get("_claim_names") instanceof Map<?, ?> elsewhere
                && elsewhere.keySet().stream().anyMatch(root -> (name + ".").startsWith(root + "."))) {
            return true;
        }
        return name.equals("groups") && "true".equals(String.valueOf(claims.get("hasgroups")));
    }
}
