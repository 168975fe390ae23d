package io.epona.protocol.scram;

import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Fake verifiers for unknown users, which prevent user enumeration. A name always gets the same one, and no password
 * matches it. Thread-safe.
 */
public final class ScramUnknownUserDecoys {
    private final byte[] secret = new byte[ScramCryptoFunctions.LENGTH];
    private final int iterations;

    /** @param iterations the iteration count of real users */
    public ScramUnknownUserDecoys(int iterations) {
        new SecureRandom().nextBytes(secret);
        this.iterations = iterations;
    }

    /** The verifier of an unknown user. */
    public ScramVerifier of(String user) {
        byte[] salt = Arrays.copyOf(ScramCryptoFunctions.hmac(secret, "salt " + user), ScramVerifier.SALT_LENGTH);
        // Nobody knows the key that has this hash.
        return new ScramVerifier(
                iterations,
                salt,
                ScramCryptoFunctions.hmac(secret, "stored " + user),
                new byte[ScramCryptoFunctions.LENGTH]);
    }
}
