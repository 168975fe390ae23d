package io.epona.broker.security.quota;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.users.BuiltInMonitor;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The accounts of the users who have connected or own destinations. There are none without a quota file. Event loop
 * only.
 */
public final class QuotaAccounts {
    /** The account that all anonymous clients share. No user's name begins with {@code #}. */
    static final String ANONYMOUS = "#anonymous";

    /** Idle accounts keep their counters until there are this many. A directory may have any number of users. */
    private static final int MIN_SWEEP_SIZE = 1_024;

    /** For this long after the start, resuming clients may exceed a quota by any amount. */
    private static final long START_NS = TimeUnit.MINUTES.toNanos(5);

    private final long startedNs;
    private final AccessControl access;
    private final BrokerEventLoop loop;
    private final Map<String, Integer> createdCounts;
    private final Map<String, QuotaAccount> byName = new HashMap<>();
    private final NavigableMap<Long, QuotaAccount> byNumber = new TreeMap<>();
    private long lastNumber;
    private int sweepSize = MIN_SWEEP_SIZE;

    /**
     * @param createdCounts a live view of how many journaled destinations each account has created; recovery has filled
     *     it
     */
    public QuotaAccounts(AccessControl access, BrokerEventLoop loop, Map<String, Integer> createdCounts) {
        this.access = access;
        this.loop = loop;
        this.startedNs = loop.nanoTime();
        this.createdCounts = createdCounts;
        if (access.users().hasQuotas()) {
            new TreeMap<>(createdCounts).keySet().forEach(this::account);
            onUsersChanged();
        }
    }

    /** @throws IllegalArgumentException if no account can have this name */
    public static void checkName(String name) {
        if (!name.equals(ANONYMOUS)) {
            User.checkName(name);
        }
    }

    /**
     * Returns the quotas of a connection that has yet to be admitted.
     *
     * @param user null for an anonymous client
     */
    public ClientQuotas login(User user) {
        boolean isCounted = access.users().hasQuotas() && user != BuiltInMonitor.USER;
        ClientQuotas quotas = new ClientQuotas(isCounted ? account(user == null ? ANONYMOUS : user.name()) : null);
        quotas.changeUser(access.users(), user);
        return quotas;
    }

    private QuotaAccount account(String name) {
        QuotaAccount account = byName.get(name);
        if (account == null) {
            if (byName.size() >= sweepSize) {
                byName.values().removeIf(QuotaAccount::isIdle);
                byNumber.values().removeIf(each -> !byName.containsKey(each.name()));
                sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * byName.size());
            }
            account = new QuotaAccount(
                    ++lastNumber,
                    name,
                    createdCounts,
                    new SendRateLimiter(loop),
                    () -> loop.nanoTime() - startedNs < START_NS);
            byName.put(name, account);
            byNumber.put(lastNumber, account);
        }
        return account;
    }

    /** Applies reloaded users and quotas. Nothing that is open is closed. */
    public void onUsersChanged() {
        Users users = access.users();
        for (QuotaAccount account : byNumber.values()) {
            User user = currentUser(users, account);
            account.setLimits(user, users.quotasOf(user));
        }
    }

    /** The roles of a directory's user are those of the last login. One who is not known has none. */
    private static User currentUser(Users users, QuotaAccount account) {
        String name = account.name();
        if (name.equals(ANONYMOUS)) {
            return null;
        } else if (account.user() != null && account.user().isFromDirectory()) {
            return account.user();
        }
        return users.user(name) != null ? users.user(name) : new User(name, users.verifier(name), Set.of());
    }

    /** The accounts from this number on, in creation order. */
    Collection<QuotaAccount> from(long number) {
        return byNumber.tailMap(number, true).values();
    }

    /** The sum of all accounts' connections, consumers and temporary destinations, for the audit. */
    public long heldCount() {
        return byNumber.values().stream().mapToLong(QuotaAccount::heldCount).sum();
    }
}
