package io.epona.protocol.scram;

import java.security.SecureRandom;

/** Keyed hashes, by which a cache recognizes a secret without keeping it. The key is random. Thread-safe. */
public final class SecretFingerprints {
    /** Null until it is needed. */
    private byte[] key;

    /** Equal for equal texts, and otherwise different. */
    public String of(String secret) {
        return ScramMessageFields.base64(ScramCryptoFunctions.hmac(key(), secret));
    }

    private synchronized byte[] key() {
        if (key == null) {
            key = new byte[ScramCryptoFunctions.LENGTH];
            new SecureRandom().nextBytes(key);
        }
        return key;
    }
}
