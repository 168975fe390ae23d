package io.epona.protocol.scram;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys that were derived for the latest logins, which spares the next ones the slow derivation. It keeps no
 * password, and no verdict: the server checks each proof against the password in force. Thread-safe.
 */
public final class ScramKeyCache {
    static final int MAX_LOGINS = 1_024;

    /** A user has another salt on each broker, and after each change of the password. */
    static final int MAX_SALTS = 64;

    private final SecretFingerprints fingerprints = new SecretFingerprints();

    /** By the fingerprint of user and password, in the order of their last use; then by salt and iteration count. */
    private final Map<String, Map<String, ScramKeys>> logins = new LinkedHashMap<>();

    /** The keys of one user and password, for the time of one login. */
    public static final class Login implements ScramClient.KeySource {
        private final Map<String, ScramKeys> derived;
        private final String password;

        private Login(Map<String, ScramKeys> derived, String password) {
            this.derived = derived;
            this.password = password;
        }

        /** Whether the proof for a challenge needs no derivation, so that an event loop may compute it. */
        public boolean isCachedFor(String challenge) {
            int saltAt = challenge.indexOf(",s=");
            return saltAt >= 0 && derived.containsKey(challenge.substring(saltAt));
        }

        /** Concurrent logins wait for one derivation. */
        @Override
        public ScramKeys keys(byte[] salt, int iterations) {
            String parameters = ",s=" + ScramMessageFields.base64(salt) + ",i=" + iterations;
            ScramKeys known = derived.get(parameters);
            if (known != null) {
                return known;
            } else if (derived.size() >= MAX_SALTS) {
                derived.clear();
            }
            return derived.computeIfAbsent(
                    parameters, unused -> ScramKeys.derive(password.toCharArray(), salt, iterations));
        }
    }

    /** Does not block. */
    public synchronized Login of(String user, String password) {
        String fingerprint = fingerprint(user, password);
        Map<String, ScramKeys> known = logins.remove(fingerprint);
        if (logins.size() == MAX_LOGINS) {
            logins.remove(logins.keySet().iterator().next());
        }
        logins.put(fingerprint, known == null ? new ConcurrentHashMap<>() : known);
        return new Login(logins.get(fingerprint), password);
    }

    /** For a rejected password, which is often a mistyped or misplaced right one, and must not displace others. */
    public synchronized void forget(String user, String password) {
        logins.remove(fingerprint(user, password));
    }

    private String fingerprint(String user, String password) {
        return fingerprints.of(ScramMessageFields.escaped(user) + "," + password);
    }
}
