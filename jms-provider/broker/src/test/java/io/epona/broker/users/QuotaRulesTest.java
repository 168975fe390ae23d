package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.scram.ScramVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaRulesTest {
    private static final ScramVerifier VERIFIER =
            ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS);
    private static final User ALICE = new User("alice", VERIFIER, Set.of("shop"));

    private static Users with(String... lines) {
        return Users.of(List.of(ALICE), true, null).withQuotas(QuotaRules.parse(List.of(lines), "quotas.txt"));
    }

    @Test
    void shouldTakeEachQuotaFromTheFirstMatchingLineThatSetsIt() {
        Users users = with(
                "# comment",
                "user:bob connections=1",
                "user:alice destinations=unlimited",
                "role:shop connections=2",
                "anonymous consumers=0",
                "*  connections=3  consumers=4  destinations=5");

        assertEquals(
                Map.of(Quota.CONNECTIONS, new QuotaLimit(2, 4), Quota.CONSUMERS, new QuotaLimit(4, 6)),
                users.quotasOf(ALICE));
        assertEquals(new QuotaLimit(0, 5), users.quotasOf(null).get(Quota.CONSUMERS));
    }

    @Test
    void shouldExemptAdministratorsAndTheBuiltInMonitor() {
        Users users = with("user:ops connections=0", "* connections=0");

        assertEquals(Map.of(), users.quotasOf(new User("ops", VERIFIER, Set.of(User.ADMIN))));
        assertEquals(Map.of(), users.quotasOf(BuiltInMonitor.USER));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "alice connections=1|must begin with",
                "user: connections=1|user name",
                "role:a,b connections=1|role must be",
                "role:admin connections=1|exempt",
                "*|at least one",
                "* connections|quota=value",
                "* sessions=1|no such quota",
                "* connections=-1|range=0..",
                "* connections=1k|range=0..",
                "* connections=1#2|range=0..",
                "* connections=1 000|range=0..",
                "* connections= consumers=1|range=0..",
                "* sendBytesPerSecond=20Mbit|units=B,KB",
                "* sendBytesPerSecond=1TB|range=1..",
                "* sendBytesPerSecond=0|range=1..",
                "* consumers=1000000000001|range=0..",
                "* consumers=1 consumers=2|twice"
            })
    void shouldRejectAnInvalidLineWithItsNumber(String line, String reason) {
        String message = assertThrows(IllegalArgumentException.class, () -> with("", line))
                .getMessage();

        assertTrue(message.contains("file=quotas.txt line=2 ") && message.contains(reason), message);
    }

    @Test
    void shouldCompareShardsByTheirRulesAndNotByTheirLayout() {
        assertEquals(
                with("* connections=1").accessHash(),
                with("# note", " *   connections=1").accessHash());
        assertFalse(
                with("* connections=1").accessHash() == with("* connections=2").accessHash());
        assertEquals(Users.of(List.of(ALICE), true, null).accessHash(), with().accessHash());
    }

    @Test
    void shouldGiveTheLimitsThatTheManualShows() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../../docs/operations/quotas.md"));
        List<String> rest =
                page.stream().dropWhile(line -> !line.startsWith("# who")).toList();

        Map<Quota, QuotaLimit> limits = with(rest.subList(0, rest.indexOf("```"))
                        .toArray(String[]::new))
                .quotasOf(ALICE);

        assertEquals(
                page.stream().filter(line -> line.startsWith("quota=")).toList(),
                limits.entrySet().stream()
                        .map(each -> "quota=" + each.getKey().key() + " limit="
                                + each.getValue().value() + " line="
                                + each.getValue().line())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"=20MB", "=20 MiB", " = 20m", "=\"20 MB\"", "=\u201C20MB\u201D", "=20\u00A0MB\u00A0"})
    void shouldReadValuesAsTheSettingsFileDoes(String value) {
        Users users = with("role:shop sendBytesPerSecond" + value + " consumers=Unlimited\t# was connections=1");

        assertEquals(Map.of(Quota.SEND_RATE, new QuotaLimit(20 << 20, 1)), users.quotasOf(ALICE));
        assertEquals(List.of("role:shop sendBytesPerSecond=20971520 consumers=unlimited"), users.quotaTexts());
    }

    @ParameterizedTest
    @ValueSource(strings = {"c#", "a#b", "cn=a", "\"a\"", "o'brien"})
    void shouldTakeAUserNameLiterally(String name) {
        assertEquals(
                Map.of(Quota.CONNECTIONS, new QuotaLimit(1, 1)),
                with("user:" + name + " connections=1 # it's one").quotasOf(new User(name, VERIFIER, Set.of())));
    }

    @ParameterizedTest
    @CsvSource({
        "* connections=1, user:alice, true",
        "* connections=unlimited, anonymous, true",
        "role:shop connections=1, role:shop, true",
        "role:shop connections=1, user:alice, true",
        "role:shop connections=1, user:bob, false",
        "user:alice connections=1, *, false",
        "* consumers=1, user:alice, false",
        "* connections=2, user:alice, false"
    })
    void shouldReportAQuotaThatAnEarlierLineHides(String first, String subject, boolean isHidden) {
        QuotaRules rules = QuotaRules.parse(List.of(first, subject + " connections=2 destinations=3"), "quotas.txt");

        assertEquals(
                isHidden ? List.of("subject=" + subject + " quota=connections line=2 hiddenByLine=1") : List.of(),
                rules.hiddenRules(List.of(ALICE)).stream()
                        .map(warning -> warning.split(": ")[1])
                        .toList());
    }
}
