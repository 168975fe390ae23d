package io.epona.broker.destination.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.access.LoginFailureBackoff;
import io.epona.broker.security.quota.ClientQuotas;
import io.epona.broker.security.quota.QuotaAccounts;
import io.epona.broker.security.quota.QuotaReport;
import io.epona.broker.security.quota.SessionSendRate;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.users.DeadLetterSources;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityListener;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.report.QuotaRow;
import io.epona.protocol.row.RowType;
import io.epona.protocol.scram.ScramVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions that send whenever they have credit, on a virtual clock. */
class SendRateQuotaTest implements BrokerEventLoop, DurabilityListener {
    private static final int RATE = 100_000;
    private static final int WINDOW = 2_000_000;
    private static final ScramVerifier VERIFIER =
            ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS);
    private static final CoreSettings SETTINGS = new CoreSettings(
            Limits.defaults(),
            CoreSettings.DEFAULT_GRACE_MS,
            false,
            Durability.MEMORY,
            DestinationSettings.DEFAULT,
            Users.none(),
            CoreSettings.XaSettings.DEFAULT);

    private record Task(long dueMs, Runnable work) {}

    private final List<Task> tasks = new ArrayList<>();
    private long nowMs;
    private final AccessControl access = new AccessControl(
            users(Integer.toString(RATE)),
            new LoginFailureBackoff(() -> nowMs),
            DeadLetterSources.of(DestinationSettings.DEFAULT));
    private final QuotaAccounts accounts = new QuotaAccounts(access, this, Map.of());
    private final FlowControl flow = new FlowControl(
            this,
            new ProducerThrottle(
                    this,
                    new VolatileJournal(this),
                    new DiskReserve(),
                    new InMemoryMessageStore(1, new ExternalBodyStore(new JournalEffectWriter(Durability.OS), () -> 0)),
                    SETTINGS,
                    () -> nowMs,
                    () -> {}),
            WINDOW);

    private final class Sender {
        private final ProducerCredit session;
        private final List<String> notices = new ArrayList<>();
        private long credit;
        private long sentBytes;
        private boolean isResuming;

        Sender(String user) {
            ClientQuotas quotas = accounts.login(new User(user, VERIFIER, Set.of()));
            SessionSendRate rate = new SessionSendRate(
                    quotas, () -> isResuming, (limit, isThrottled) -> notices.add(limit + " " + isThrottled));
            session = flow.newCredit(rate, bytes -> credit += bytes);
            open();
        }

        void open() {
            credit = session.begin(0);
            session.onOpenConfirmed();
        }

        boolean trySend(int length) {
            if (credit <= 0) {
                return false;
            }
            credit -= length;
            sentBytes += length;
            session.use(length);
            session.replenish(length);
            return true;
        }
    }

    private static Users users(String rate) {
        return Users.of(List.of(), false, null)
                .withQuotas(QuotaRules.parse(List.of("* sendBytesPerSecond=" + rate), "quotas.txt"));
    }

    private void reload(String rate) {
        access.setUsers(users(rate));
        accounts.onUsersChanged();
    }

    private void run(int durationMs, Runnable eachMs) {
        for (int i = 0; i < durationMs; i++) {
            nowMs++;
            List<Task> due =
                    tasks.stream().filter(task -> task.dueMs() <= nowMs).toList();
            tasks.removeAll(due);
            due.forEach(task -> task.work().run());
            eachMs.run();
        }
    }

    private void flood(int durationMs, int length, List<Sender> senders) {
        run(
                durationMs,
                () -> senders.forEach(sender -> {
                    for (int count = 0; count < 100 && sender.trySend(length); ) {
                        count++;
                    }
                }));
    }

    private static void assertBetween(long min, long max, long actual) {
        assertTrue(min <= actual && actual <= max, "expected=" + min + ".." + max + " actual=" + actual);
    }

    @ParameterizedTest
    @CsvSource({"1,100", "1,250000", "20,100", "20,5000"})
    void shouldShareTheRateEquallyAmongTheSessionsOfAUser(int sessionCount, int length) {
        List<Sender> senders = IntStream.range(0, sessionCount)
                .mapToObj(_ -> new Sender("alice"))
                .toList();
        flood(5_000, length, senders);
        senders.forEach(sender -> sender.sentBytes = 0);

        flood(20_000, length, senders);

        long share = 20L * RATE / sessionCount;
        senders.forEach(
                sender -> assertBetween(share - length - share / 100, share + length + share / 100, sender.sentBytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle", "busy in turn", "resumed"})
    void shouldBoundTheDebtOfAPoolOfSessions(String history) {
        List<Sender> pool =
                IntStream.range(0, 100).mapToObj(_ -> new Sender("alice")).toList();
        for (Sender sender : pool) {
            if (history.equals("busy in turn")) {
                run(10, () -> sender.trySend(1_000));
                run(300, () -> {});
            } else if (history.equals("resumed")) {
                sender.isResuming = true;
                sender.open();
                sender.isResuming = false;
            }
        }
        flood(1, 1_000, pool);

        // A second for the unpaid credit, and one for a message of each session.
        run(2_010, () -> {});

        pool.forEach(sender -> assertTrue(sender.credit > 0));
    }

    @Test
    void shouldGiveABusySessionItsFullCreditBesideIdleOnes() {
        IntStream.range(0, 100).forEach(_ -> new Sender("alice"));
        Sender sender = new Sender("alice");

        run(200, () -> sender.trySend(RATE / 1_000));

        assertBetween(RATE / 15, RATE / 10, sender.credit);
    }

    @Test
    void shouldRefundThePrepaidCreditOfAClosedSession() {
        IntStream.range(0, 100).forEach(_ -> new Sender("alice"));

        run(5_000, () -> {
            Sender sender = new Sender("alice");
            assertTrue(sender.trySend(RATE / 1_000));
            sender.session.release();
        });
    }

    @Test
    void shouldRepayALargeResendWithHalfOfTheRateAfterTenSeconds() {
        Sender sender = new Sender("alice");
        sender.isResuming = true;
        sender.trySend(21 * RATE);
        sender.isResuming = false;
        sender.sentBytes = 0;

        flood(20_000, 100, List.of(sender));
        assertBetween(5 * RATE - RATE / 5, 5 * RATE + RATE / 5, sender.sentBytes);

        flood(20_000, 100, List.of(sender));
        assertBetween(20 * RATE - RATE / 5, 20 * RATE + RATE / 5, sender.sentBytes);
    }

    private long reportedUsage() {
        ReportPageBuilder<QuotaRow> page = new ReportPageBuilder<>(RowType.of(QuotaRow.class), 1, null);
        new QuotaReport(accounts).fill(page, "", 0);
        return (Long) page.rows().getFirst()[2];
    }

    @Test
    void shouldReportTheLimitAsUsedWhileLargeMessagesArePaidFor() {
        List<Sender> senders = List.of(new Sender("alice"));
        flood(2_500, 10 * RATE, senders);

        for (int i = 0; i < 30; i++) {
            flood(700, 10 * RATE, senders);
            assertTrue(reportedUsage() >= RATE, "used=" + reportedUsage());
        }
        run(15_000, () -> {});
        assertEquals(0, reportedUsage());
    }

    @Test
    void shouldTellTheClientOnlyWhenThrottlingBeginsAndEnds() {
        Sender sender = new Sender("alice");

        flood(5_000, 100, List.of(sender));
        run(990, () -> {});
        assertEquals(List.of(RATE + " false", RATE + " true"), sender.notices);

        run(30, () -> {});
        assertEquals(List.of(RATE + " false", RATE + " true", RATE + " false"), sender.notices);
    }

    @Test
    void shouldLimitAUserWhoConnectsForEachSend() {
        long[] sentBytes = {0};
        Sender[] sender = {new Sender("alice")};

        run(10_000, () -> {
            if (sender[0].trySend(5_000)) {
                sentBytes[0] += 5_000;
                sender[0].session.release();
                sender[0] = new Sender("alice");
            }
        });

        assertBetween(10 * RATE, 11 * RATE + 5_000, sentBytes[0]);
    }

    @Test
    void shouldNeverStopAUserWithinTheRateBesideIdleSessionsAndAnotherUsersDebt() {
        new Sender("bob").trySend(100 * RATE);
        IntStream.range(0, 1_000).forEach(_ -> new Sender("alice"));
        Sender sender = new Sender("alice");

        run(10_000, () -> assertTrue(sender.trySend(RATE / 1_000)));
    }

    @Test
    void shouldKeepTheDebtAndTheUnspentCreditOverAResume() {
        Sender large = new Sender("alice");
        Sender idle = new Sender("alice");
        large.trySend(10 * RATE);

        large.open();
        idle.open();

        assertEquals(RATE / 10, idle.credit);
        run(8_990, () -> assertFalse(large.trySend(1)));
        run(20, () -> {});
        assertTrue(large.trySend(1));
    }

    @Test
    void shouldGrantNothingBeforeTheInitialCreditIsSent() {
        Sender sender = new Sender("alice");
        sender.session.use(2 * RATE);
        long initial = sender.session.begin(0);
        run(2_000, () -> {});

        sender.session.replenish(2 * RATE);
        sender.credit = initial;
        sender.session.onOpenConfirmed();

        assertTrue(sender.trySend(1));
    }

    @Test
    void shouldLetAResumingClientResendAtOnceAndPayAfterwards() {
        Sender sender = new Sender("alice");
        sender.isResuming = true;
        sender.open();

        IntStream.range(0, 100).forEach(_ -> assertTrue(sender.trySend(RATE / 10)));
        sender.isResuming = false;
        sender.trySend(RATE / 10);

        run(9_000, () -> assertFalse(sender.trySend(1)));
        run(200, () -> {});
        assertTrue(sender.trySend(1));
    }

    @Test
    void shouldLimitAClientThatNeverEndsItsResume() {
        Sender sender = new Sender("alice");
        sender.isResuming = true;

        flood(10, 1 << 20, List.of(sender));
        sender.open();

        assertBetween(128L << 20, 130L << 20, sender.sentBytes);
        assertFalse(sender.trySend(1));
    }

    @Test
    void shouldKeepTheDebtWhileIdleAccountsAreDropped() {
        Sender first = new Sender("alice");
        first.trySend(10 * RATE);
        first.session.release();

        IntStream.range(0, 3_000).forEach(i -> new Sender("user" + i));

        assertFalse(new Sender("alice").trySend(1));
    }

    @Test
    void shouldNotStallAUserForTheCreditFromBeforeTheLimit() {
        reload("unlimited");
        Sender sender = new Sender("alice");
        reload("1000");
        flood(1_000, 100, List.of(sender));
        sender.sentBytes = 0;

        flood(10_000, 100, List.of(sender));

        assertBetween(9_800, 10_200, sender.sentBytes);
    }

    @Test
    void shouldReleaseAWaitingSessionWhenTheLimitEnds() {
        Sender sender = new Sender("alice");
        sender.trySend(100 * RATE);

        reload("unlimited");
        run(1, () -> {});

        assertEquals(WINDOW, sender.credit);
    }

    @Override
    public Timer schedule(long delayMs, Runnable work) {
        Task task = new Task(nowMs + delayMs, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void requestCycle() {}

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public void onDurable(long position) {
        // Nothing is appended.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }
}
