package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.UserRow;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Says how the users and permissions of a new broker differ from those of a shard. It reads no secrets. Blocks. */
final class AccessComparison {
    private static final int MAX_NAMES = 5;

    private AccessComparison() {}

    /**
     * Describes the differing settings and users, as {@code key=value} pairs that each follow a space. It leaves out
     * what a broker does not show to this user.
     */
    static String describe(AdminSession joiner, AdminSession member) throws JMSException {
        List<String> own = hashesOf(joiner);
        List<String> others = hashesOf(member);
        Stream<String> settings =
                own.stream().filter(hash -> !others.contains(hash)).map(hash -> hash.split("=")[0]);
        return list("differentSettings", settings) + describeUsers(joiner, member);
    }

    private static List<String> hashesOf(AdminSession broker) throws JMSException {
        return List.of(broker.rows(ReportType.SHARD, "").get(0).accessHashes().split(","));
    }

    private static String describeUsers(AdminSession joiner, AdminSession member) throws JMSException {
        Map<String, String> own;
        Map<String, String> others;
        try {
            own = rolesOf(joiner);
            others = rolesOf(member);
        } catch (JMSSecurityException e) {
            // The difference may be this user's own role.
            return "";
        }
        return list("missingUsers", others.keySet().stream().filter(user -> !own.containsKey(user)))
                + list("extraUsers", own.keySet().stream().filter(user -> !others.containsKey(user)))
                + list(
                        "usersWithOtherRoles",
                        own.keySet().stream()
                                .filter(user -> others.containsKey(user)
                                        && !others.get(user).equals(own.get(user))));
    }

    private static Map<String, String> rolesOf(AdminSession broker) throws JMSException {
        Map<String, String> roles = new TreeMap<>();
        for (UserRow row : broker.rows(ReportType.USERS, "")) {
            // The row without a name stands for the setting anonymous.
            if (!row.user().isEmpty()) {
                roles.put(row.user(), row.roles());
            }
        }
        return roles;
    }

    private static String list(String key, Stream<String> values) {
        List<String> all = values.toList();
        String first = String.join(",", all.subList(0, Math.min(all.size(), MAX_NAMES)));
        return all.isEmpty() ? "" : " " + key + "=" + first + (all.size() > MAX_NAMES ? ",..." : "");
    }
}
