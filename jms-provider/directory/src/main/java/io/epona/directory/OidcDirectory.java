package io.epona.directory;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Verifies the signed bearer tokens (JWT) of one OpenID Connect issuer, with keys that it downloads and caches.
 * Thread-safe.
 */
public final class OidcDirectory implements UserDirectory {
    private static final AsyncLogger LOGGER = AsyncLogger.of(OidcDirectory.class);

    /** No HMAC: its key would be the public one. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private static final long KEY_CACHE_MS = Duration.ofMinutes(5).toMillis();
    private static final long KEY_OUTAGE_MS = Duration.ofHours(24).toMillis();
    private static final long DOWNLOAD_WAIT_MS = 10_000;

    /** Anyone can send a token with an unknown key id, which causes a download. The library allows two in this time. */
    private static final long DOWNLOAD_INTERVAL_MS = 2_000;

    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    private final String audience;
    private final String userClaim;
    private final String groupsClaim;
    private final boolean acceptsIdTokens;
    private final AtomicBoolean hasReportedAbsentGroups = new AtomicBoolean();

    private OidcDirectory(Builder builder) {
        audience = builder.audience;
        userClaim = builder.userClaim;
        groupsClaim = builder.groupsClaim;
        acceptsIdTokens = builder.acceptsIdTokens;
        JWKSource<SecurityContext> keys = JWKSourceBuilder.create(
                        new IssuerKeySource(builder.issuer, builder.trust, Math.toIntExact(builder.timeout.toMillis())))
                .cache(KEY_CACHE_MS, DOWNLOAD_WAIT_MS)
                .refreshAheadCache(false)
                .rateLimited(DOWNLOAD_INTERVAL_MS)
                .outageTolerant(KEY_OUTAGE_MS)
                .build();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys));
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null));
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                new JWTClaimsSet.Builder().issuer(builder.issuer).build(), Set.of()));
    }

    /**
     * Returns a builder.
     *
     * @param issuer the issuer's HTTPS URL, exactly as in the claim {@code iss}
     * @param audience what the claim {@code aud} must contain
     */
    public static Builder builder(String issuer, String audience) {
        return new Builder(issuer, audience);
    }

    @Override
    public Account authenticate(String user, String token) throws LoginRefusedException, IOException {
        SignedJWT signed = parse(token);
        JWTClaimsSet verified = verify(signed);
        TokenClaims claims = new TokenClaims(verified.getClaims());
        if (!verified.getAudience().contains(audience)) {
            throw new LoginRefusedException(
                    "token is not for oidc.audience; in Keycloak, give the client an audience mapper: expected="
                            + audience + " found=" + verified.getAudience());
        } else if (verified.getExpirationTime() == null) {
            throw new LoginRefusedException("token has no expiry");
        }
        checkPurpose(signed.getHeader().getType(), claims);
        if (claims.get(userClaim) instanceof String name) {
            return new Account(name, groupsOf(claims, name));
        }
        throw new LoginRefusedException("token names no user: claim=" + userClaim);
    }

    /** An ID token tells an application who has signed in to it, and grants that application no access to anything. */
    private void checkPurpose(JOSEObjectType type, TokenClaims claims) throws LoginRefusedException {
        boolean isDeclaredAccessToken = type != null && !type.equals(JOSEObjectType.JWT);
        Optional<String> marker = claims.idTokenMarker();
        if (claims.hasOtherPurpose()) {
            throw new LoginRefusedException("token is not an access token: typ=" + claims.get("typ"));
        } else if (marker.isPresent() && !isDeclaredAccessToken && !acceptsIdTokens) {
            throw new LoginRefusedException("token is an ID token, send the access token: claim=" + marker.get());
        }
    }

    /** Issuers leave out the claim for a user without groups, which looks the same as a mistake in its name. */
    private Set<String> groupsOf(TokenClaims claims, String user) throws LoginRefusedException {
        Optional<Set<String>> groups = claims.groups(groupsClaim);
        if (groups.isEmpty() && !hasReportedAbsentGroups.getAndSet(true)) {
            LOGGER.warn(
                    "token has no groups claim, so its user has no roles; this is logged once: user={} claim={} present={}",
                    user,
                    groupsClaim,
                    String.join(",", new TreeSet<>(claims.claims().keySet())));
        }
        return groups.orElse(Set.of());
    }

    private static SignedJWT parse(String token) throws LoginRefusedException {
        try {
            return SignedJWT.parse(token);
        } catch (ParseException | RuntimeException _) {
            // The parser's message may quote the text, which may be somebody's password.
            throw new LoginRefusedException("token is not a signed JWT");
        }
    }

    private JWTClaimsSet verify(SignedJWT token) throws LoginRefusedException, IOException {
        try {
            return processor.process(token, null);
        } catch (KeySourceException e) {
            throw new IOException(e.getMessage(), e);
        } catch (BadJOSEException | JOSEException e) {
            throw new LoginRefusedException(e.getMessage());
        }
    }

    /** Configures an {@link OidcDirectory}. Not thread-safe. */
    public static final class Builder {
        private final String issuer;
        private final String audience;
        private Truststore trust = new Truststore(null);
        private String userClaim = "sub";
        private String groupsClaim = "groups";
        private boolean acceptsIdTokens;
        private Duration timeout = Duration.ofSeconds(3);

        private Builder(String issuer, String audience) {
            this.issuer = issuer;
            this.audience = Objects.requireNonNull(audience, "audience");
        }

        /** Trusts the CAs in this file; null, the default, for those of the JDK. */
        public Builder trust(Path file) {
            trust = new Truststore(file);
            return this;
        }

        /** Sets the claim with the user name. The default is {@code sub}. */
        public Builder userClaim(String claim) {
            userClaim = claim;
            return this;
        }

        /** Sets the claim with the groups; dots select a nested one. The default is {@code groups}. */
        public Builder groupsClaim(String claim) {
            groupsClaim = claim;
            return this;
        }

        /** Also accepts ID tokens, for an issuer that has no others for this audience. The default is false. */
        public Builder acceptIdTokens(boolean isAccepted) {
            acceptsIdTokens = isAccepted;
            return this;
        }

        /** Sets the timeout for connecting, and for each read. The default is 3 s. */
        public Builder timeout(Duration newTimeout) {
            timeout = newTimeout;
            return this;
        }

        /**
         * Creates the directory, without contacting the issuer.
         *
         * @throws IllegalArgumentException if a setting or file is invalid
         */
        public OidcDirectory build() {
            IssuerKeySource.requireHttps(issuer);
            try {
                trust.sockets();
            } catch (IOException e) {
                throw new IllegalArgumentException("OIDC settings are invalid: " + e.getMessage(), e);
            }
            return new OidcDirectory(this);
        }
    }
}
