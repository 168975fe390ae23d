package io.epona.server.directory;

import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A directory of passwords and tokens that fails or hangs on demand. Thread-safe. */
public final class FakeDirectory implements UserDirectory {
    private final Map<String, Account> bySecret = new ConcurrentHashMap<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile boolean isDown;

    /** The members of the group {@code operators} are administrators. */
    public DirectorySettings settings(Duration cacheTime) {
        return new DirectorySettings(this, this, Map.of("operators", Set.of("admin")), cacheTime);
    }

    public void add(String secret, String name, String... groups) {
        bySecret.put(secret, new Account(name, Set.of(groups)));
    }

    public void remove(String secret) {
        bySecret.remove(secret);
    }

    public void setDown(boolean isDown) {
        this.isDown = isDown;
    }

    /** Blocks all lookups until {@link #release}. */
    void hang() {
        gate = new CompletableFuture<>();
    }

    void release() {
        gate.complete(null);
    }

    /** How many lookups have started. */
    public int lookupCount() {
        return lookups.get();
    }

    /** Waits for so many more lookups. The last may still be in progress. */
    public void awaitLookups(int count) {
        int target = lookups.get() + count;
        DirectoryBroker.await(() -> lookups.get() >= target, "lookups");
    }

    @Override
    public Account authenticate(String user, String secret) throws LoginRefusedException, IOException {
        lookups.incrementAndGet();
        gate.join();
        if (isDown) {
            throw new IOException("down");
        }
        Account account = bySecret.get(secret);
        if (account == null) {
            throw new LoginRefusedException("unknown secret");
        }
        return account;
    }
}
