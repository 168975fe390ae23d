package io.epona.broker.users;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes to the {@link SecurityAuditLog} log which users and rules are in force, and each change of them. Any thread.
 */
public final class PermissionChangeAuditor {
    private static final int FINGERPRINT_LENGTH = 8;

    private PermissionChangeAuditor() {}

    /** Logs the users loaded at startup. The fingerprint shows whether the files changed while the broker was down. */
    public static void noteStart(Users users) {
        SecurityAuditLog.log(
                "loaded",
                null,
                "file",
                "users",
                users.names().size(),
                "rules",
                users.rules().size(),
                "fingerprint",
                fingerprint(users));
    }

    /**
     * Writes one line for each difference; nothing if there is none.
     *
     * @param origin what caused the reload
     */
    public static void noteChanges(Users before, Users after, ReloadOrigin origin) {
        Set<String> names = new TreeSet<>(before.names());
        names.addAll(after.names());
        names.forEach(name -> noteUser(before.user(name), after.user(name), origin));
        noteRules(before.rules(), after.rules(), origin);
        if (!before.quotaTexts().equals(after.quotaTexts())) {
            origin.audit("quotas changed", "rules", after.quotaTexts().size());
        }
        String fingerprint = fingerprint(after);
        if (!fingerprint.equals(fingerprint(before))) {
            origin.audit("access changed", "fingerprint", fingerprint);
        }
    }

    private static void noteUser(User before, User after, ReloadOrigin origin) {
        if (before == null) {
            origin.audit("user added", "name", after.name(), "roles", roles(after));
        } else if (after == null) {
            origin.audit("user removed", "name", before.name(), "roles", roles(before));
        } else {
            if (!before.roles().equals(after.roles())) {
                origin.audit("roles changed", "name", after.name(), "before", roles(before), "roles", roles(after));
            }
            if (!before.hasPasswordOf(after)) {
                origin.audit("password changed", "name", after.name());
            }
        }
    }

    private static String roles(User user) {
        return String.join(",", user.roles());
    }

    /**
     * The first matching rule decides, so order matters: all between the first and the last difference counts as
     * replaced.
     */
    private static void noteRules(List<PermissionRule> before, List<PermissionRule> after, ReloadOrigin origin) {
        int common = Math.min(before.size(), after.size());
        int head = 0;
        while (head < common && before.get(head).text().equals(after.get(head).text())) {
            head++;
        }
        int tail = 0;
        while (head + tail < common
                && before.get(before.size() - 1 - tail)
                        .text()
                        .equals(after.get(after.size() - 1 - tail).text())) {
            tail++;
        }
        for (PermissionRule rule : before.subList(head, before.size() - tail)) {
            origin.audit("rule removed", "line", rule.line(), "rule", rule.text());
        }
        for (PermissionRule rule : after.subList(head, after.size() - tail)) {
            origin.audit("rule added", "line", rule.line(), "rule", rule.text());
        }
    }

    /** Reveals no password: each verifier has a random salt, which is not logged. */
    private static String fingerprint(Users users) {
        StringBuilder text = new StringBuilder();
        for (String name : new TreeSet<>(users.names())) {
            User user = users.user(name);
            text.append(String.join(" ", name, user.verifier().text(), roles(user)))
                    .append('\n');
        }
        users.rules().forEach(rule -> text.append(rule.text()).append('\n'));
        users.quotaTexts().forEach(rule -> text.append(rule).append('\n'));
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, FINGERPRINT_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
