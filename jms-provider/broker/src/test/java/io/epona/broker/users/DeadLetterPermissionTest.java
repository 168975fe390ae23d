package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.scram.ScramVerifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rules open a queue that has the messages of other destinations. */
class DeadLetterPermissionTest {
    private static final User SHOP =
            new User("shop", ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS), Set.of("shop"));

    private static final DestinationSettings SETTINGS = DestinationSettings.DEFAULT
            .with("pay.#", DeliveryPolicy.DEFAULT.withExpiryQueue("*.expired"))
            .with("staff.#", DeliveryPolicy.DEFAULT.withDeadLetterQueue("queue://dead"))
            .with("a", DeliveryPolicy.DEFAULT.withDeadLetterQueue("b"))
            .with("b", DeliveryPolicy.DEFAULT.withDeadLetterQueue("a"))
            .with("shop.retry", DeliveryPolicy.DEFAULT.withExpiryQueue("shop.work"))
            .with("tax.#", DeliveryPolicy.DEFAULT.withDeadLetterQueue("failed.tax"))
            .with("failed.#", DeliveryPolicy.DEFAULT.withDeadLetterQueue("archive"))
            .with("loans.#", DeliveryPolicy.DEFAULT.withDeadLetterQueue("lost.*.q"))
            .with("lost.#", DeliveryPolicy.DEFAULT.withDeadLetterQueue("found"))
            .with("*.bonus.eu", DeliveryPolicy.DEFAULT.withDeadLetterQueue("europe"));

    private static final DeadLetterSources SOURCES = new DeadLetterSources(
            SETTINGS, () -> Map.of("failed.audit", List.of(PermissionScope.queue("audit"))), "board"::equals);

    private static AuthorizationDecision decide(String rules, Permission permission, String queue) {
        return Users.of(List.of(SHOP), false, PermissionRules.parse(List.of(rules.split(";")), "rights"))
                .decide(SHOP, permission, PermissionScope.queue(queue), SOURCES);
    }

    private static boolean allows(String rules, Permission permission, String queue) {
        return decide(rules, permission, queue).isAllowed();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    true  | DLQ.orders       | deny * all queue://pay.#; allow * all queue://#
                    false | DLQ.pay.may      | deny * all queue://pay.#; allow * all queue://#
                    false | DLQ.pay.may      | deny * all queue://pay.#; allow * all queue://*.*.*
                    false | DLQ.pay.may      | deny * all queue://pay.#; allow * all queue://#.may
                    false | DLQ.DLQ.pay.may  | deny * all queue://pay.#; allow * all queue://#
                    true  | DLQ.pay.may      | deny * all queue://pay.#; allow * all queue://# queue://DLQ.#
                    true  | DLQ.pay.may      | deny * all queue://pay.#; allow * all queue://#; allow shop all queue://DLQ.#
                    false | DLQ.pay.may      | deny * all queue://DLQ.pay.#; allow * all queue://DLQ.#
                    false | DLQ.pay.may      | deny * all topic://pay.#; allow * all queue://# topic://#
                    false | DLQ.pay.may      | allow hr all topic://pay.#; allow * all queue://#
                    true  | DLQ.pay.may      | allow backup all broker; allow backup receive topic://#; allow * all queue://#
                    false | DLQ.*.may        | deny * all topic://pay.may; allow * all queue://# topic://#
                    true  | DLQ.#            | deny * all queue://pay.#; allow * all queue://# topic://#
                    false | DLQ.pay.#        | deny * all queue://pay.#; allow * all queue://# topic://#
                    false | pay.may.expired  | deny * all queue://pay.may; allow * all queue://pay.#
                    true  | pay.may.expired  | deny * all queue://pay.may; allow * all queue://#.expired
                    false | dead             | deny * all queue://staff.pay; allow * all queue://# topic://#
                    true  | dead             | deny * all queue://pay.#; allow * all queue://# topic://#
                    true  | dead             | allow * all queue://dead
                    true  | a                | allow * all queue://#
                    false | a                | deny * all queue://b; allow * all queue://#
                    true  | shop.a.expired   | allow shop all queue://shop.#; deny * all queue://# topic://#
                    true  | shop.work        | allow shop all queue://shop.#; deny * all queue://# topic://#
                    true  | shop.work        | allow shop all queue://shop.#; allow hr all topic://#
                    true  | DLQ.orders       | allow shop all queue://#; allow hr all topic://#
                    false | DLQ.board        | allow shop all queue://#; allow hr all topic://#
                    false | DLQ.pay.may      | allow hr all topic://pay.#; deny * all topic://#; allow * all queue://#
                    false | DLQ.pay.eu       | deny * all queue://pay.#; allow * all queue://*.*.eu
                    true  | DLQ.pay.eu       | deny * all queue://pay.#; allow * all queue://DLQ.*.eu
                    true  | DLQ.pay.DLQ      | deny * all queue://pay.#; allow * all queue://DLQ.#
                    true  | archive          | deny * all queue://pay.#; allow * all queue://#
                    false | archive          | deny * all queue://tax.#; allow * all queue://#
                    true  | archive          | deny * all queue://tax.#; allow * all queue://# queue://failed.tax
                    false | archive          | deny * all queue://audit; allow * all queue://#
                    false | found            | deny * all queue://loans.#; allow * all queue://# broker
                    true  | europe           | deny * all queue://bonus.us; allow * all queue://#
                    false | europe           | deny * all queue://bonus.eu; allow * all queue://#
                    false | DLQ.temporary    | allow * all queue://# topic://#
                    true  | DLQ.temporary    | allow * all queue://# topic://# broker
                    true  | DLQ.temporary    | allow * all queue://DLQ.#
                    false | epona.quarantine | allow * all queue://# topic://#
                    true  | epona.quarantine | allow * all queue://epona.quarantine
                    """)
    void shouldOpenAQueueByItsNameOrToTheReadersOfItsSources(boolean isAllowed, String queue, String rules) {
        for (Permission permission : List.of(Permission.RECEIVE, Permission.BROWSE, Permission.ADMINISTER)) {
            assertEquals(isAllowed, allows(rules, permission, queue), permission.label());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    DLQ.temporary | allow * all queue://#                       | 1 | allow * all queue://# | temporary
                    DLQ.board     | allow * all queue://#; deny * all queue://# | 2 | deny * all queue://#  | topic://board
                    """)
    void shouldExplainAfterTheRuleWhyItIsTooGeneral(String queue, String rules, int line, String rule, String source) {
        assertEquals(
                "line=" + line + " rule=\"" + rule + "\" reason=queue may have messages of a destination that the user"
                        + " may not read, add a rule that names the queue: source=" + source + " tooGeneralLine=1",
                decide(rules, Permission.RECEIVE, queue).describe());
    }

    @Test
    void shouldLetAGeneralRuleOpenAChainOfAtMostSixteenQueues() {
        assertEquals(
                List.of(true, true, false),
                List.of(15, 16, 17).stream()
                        .map(length -> allows("allow * all queue://#", Permission.RECEIVE, "DLQ.".repeat(length) + "q"))
                        .toList());
    }
}
