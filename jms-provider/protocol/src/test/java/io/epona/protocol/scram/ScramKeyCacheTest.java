package io.epona.protocol.scram;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ScramKeyCacheTest {
    private static final byte[] SALT = {1};
    private static final String CHALLENGE = "r=nonce,s=AQ==,i=1";

    private final ScramKeyCache cache = new ScramKeyCache();
    private final ScramKeys first = cache.of("alice", "secret").keys(SALT, 1);

    private boolean isCached() {
        return cache.of("alice", "secret").isCachedFor(CHALLENGE);
    }

    @Test
    void shouldDeriveOnceForEachPasswordSaltAndIterationCount() {
        assertNotSame(first, cache.of("alice", "other").keys(SALT, 1));
        assertNotSame(first, cache.of("alice", "secret").keys(new byte[] {2}, 1));
        assertNotSame(first, cache.of("alice", "secret").keys(SALT, 2));

        assertSame(first, cache.of("alice", "secret").keys(SALT, 1));
    }

    @Test
    void shouldRecognizeOnlyTheChallengesThatNeedNoDerivation() {
        assertTrue(isCached());
        assertFalse(cache.of("alice", "secret").isCachedFor("r=nonce,s=AQ==,i=10"));
        assertFalse(cache.of("alice", "secret").isCachedFor("malformed"));
        assertFalse(cache.of("alice", "other").isCachedFor(CHALLENGE));
    }

    @Test
    void shouldForgetARejectedPasswordAndNoOther() {
        cache.forget("alice", "other");
        assertTrue(isCached());

        cache.forget("alice", "secret");
        assertFalse(isCached());
    }

    @Test
    void shouldDropTheLoginThatWasUnusedForLongest() {
        addLogins(ScramKeyCache.MAX_LOGINS - 1);
        assertTrue(isCached());

        addLogins(ScramKeyCache.MAX_LOGINS);
        assertFalse(isCached());
    }

    private void addLogins(int count) {
        for (int i = 0; i < count; i++) {
            cache.of("user" + i, "secret");
        }
    }

    @Test
    void shouldLimitTheSaltsOfOneLogin() {
        for (int i = 1; i < ScramKeyCache.MAX_SALTS; i++) {
            cache.of("alice", "secret").keys(new byte[] {0, (byte) i}, 1);
        }
        assertTrue(isCached());

        cache.of("alice", "secret").keys(new byte[] {0, 0}, 1);
        assertFalse(isCached());
    }
}
