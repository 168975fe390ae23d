package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.protocol.message.SenderProperties;
import io.epona.testing.production.Login;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Remembers who has sent each message, and checks the {@code JMSXUserID} of every delivery. */
final class SenderLedger {
    private static final String OTHER_USER = "root";
    private static final int CLAIM_INTERVAL = 13;

    private final Workload workload;
    private final Map<Integer, String> senders = new HashMap<>();
    private final Set<Integer> forged = new HashSet<>();

    SenderLedger(Workload workload) {
        this.workload = workload;
    }

    /** Whether the next message claims another sender, and must therefore be rejected. */
    boolean drawForgery() {
        return workload.uses(Feature.VERIFIED_SENDER, 20);
    }

    /**
     * Returns the properties with which a JMS client names a sender: none, its own, those of a forwarded message, or a
     * forgery.
     */
    Map<String, Object> onJmsSend(int id, Login login, boolean isForged) {
        String user = onSend(id, login);
        if (isForged) {
            forged.add(id);
            return Map.of(SenderProperties.USER_ID, OTHER_USER);
        } else if (id % CLAIM_INTERVAL == 0 && onlyCorrectsClaims()) {
            senders.put(id, workload.scenario.accounts().user(login));
            return Map.of(SenderProperties.USER_ID, OTHER_USER);
        } else if (workload.uses(Feature.VERIFIED_SENDER, 8)) {
            Map<String, Object> inherited = new HashMap<>();
            inherited.put(SenderProperties.USER_ID, OTHER_USER);
            inherited.put(SenderProperties.STAMP, OTHER_USER);
            return inherited;
        }
        return user != null && workload.uses(Feature.VERIFIED_SENDER, 8)
                ? Map.of(SenderProperties.USER_ID, user)
                : Map.of();
    }

    /** Whether the brokers have logins and the default setting, with which they replace a false name. */
    private boolean onlyCorrectsClaims() {
        return workload.scenario.accounts() != Accounts.NONE && !workload.scenario.has(Feature.VERIFIED_SENDER);
    }

    /** Returns the expected sender; null for none. */
    String onSend(int id, Login login) {
        Scenario scenario = workload.scenario;
        String user =
                scenario.has(Feature.VERIFIED_SENDER) ? scenario.accounts().user(login) : null;
        senders.put(id, user);
        return user;
    }

    void onReceived(int id, Object sender) {
        assertFalse(forged.contains(id), "forged message is delivered: message=m" + id);
        assertEquals(senders.get(id), sender, "wrong sender: message=m" + id);
    }
}
