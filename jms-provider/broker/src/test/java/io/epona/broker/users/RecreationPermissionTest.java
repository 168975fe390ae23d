package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An idle destination is deleted only if none of its clients would be locked out. */
class RecreationPermissionTest {
    /** Each rule is for the topic, unless it names the broker. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    true  | allow a send,create; allow b receive,create
                    true  | allow a send; allow a create
                    true  | allow a send; allow * create
                    true  | deny guest all; allow a send,create
                    true  | allow a send,create; allow viewer browse
                    true  | allow a send,create; allow backup receive; allow backup administer broker
                    false | allow a send; allow b receive,create
                    false | allow a send,create; allow b receive
                    false | allow * send; allow a create
                    false | deny guest create; allow a send,create
                    false | allow a send; deny guest all; allow a create
                    false | allow ops send; allow ops administer broker
                    """)
    void shouldKnowWhetherAllUsersMayCreate(boolean expected, String rules, @TempDir Path directory)
            throws IOException {
        StringBuilder text = new StringBuilder("allow other send topic://other\n");
        for (String rule : rules.split("; ")) {
            text.append(rule).append(rule.endsWith("broker") ? "\n" : " topic://prices.#\n");
        }

        PermissionRules read = PermissionRules.read(Files.writeString(directory.resolve("rights"), text));

        assertEquals(expected, read.allowsUsersToCreate(PermissionScope.topic("prices.eu")));
    }

    @Test
    void shouldTellSendersFromReceivers(@TempDir Path directory) throws IOException {
        String text = "allow a send,create topic://a\nallow b send topic://b\nallow * receive topic://#\n";
        PermissionRules read = PermissionRules.read(Files.writeString(directory.resolve("rights"), text));

        assertTrue(read.allowsToCreate(PermissionScope.topic("a"), Set.of(Permission.SEND)));
        assertFalse(read.allowsToCreate(PermissionScope.topic("b"), Set.of(Permission.SEND)));
    }
}
