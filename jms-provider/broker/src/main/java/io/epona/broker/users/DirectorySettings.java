package io.epona.broker.users;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * The directories of a broker, and how their groups become roles.
 *
 * @param ldap verifies passwords; null for none
 * @param oidc verifies tokens; null for none
 * @param rolesByGroup the roles of these groups, each given by its name or its DN. Any other group is the role of its
 *     own name, unless that is {@code admin}, {@code monitor} or not a valid role.
 * @param cacheTime how long a verified password is accepted without asking the directory again
 */
public record DirectorySettings(
        UserDirectory ldap, UserDirectory oidc, Map<String, Set<String>> rolesByGroup, Duration cacheTime) {
    /** @throws IllegalArgumentException if a role is invalid */
    public DirectorySettings {
        rolesByGroup = Map.copyOf(rolesByGroup);
        rolesByGroup.values().forEach(roles -> roles.forEach(User::checkRole));
    }

    /** Returns a group as a distinguished name, if it is a valid one with at least two components. */
    public static Optional<LdapName> dnOf(String group) {
        try {
            return group.contains("=")
                    ? Optional.of(new LdapName(group)).filter(dn -> dn.size() > 1)
                    : Optional.empty();
        } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException _) {
            // The parser throws each of these for some malformed names.
            return Optional.empty();
        }
    }

    Set<String> rolesOf(UserDirectory.Account account) {
        Map<LdapName, Set<String>> rolesByDn = new HashMap<>();
        rolesByGroup.forEach((group, roles) -> dnOf(group)
                .ifPresent(dn ->
                        rolesByDn.computeIfAbsent(dn, _ -> new TreeSet<>()).addAll(roles)));
        // The name of a group in a token may itself be a DN.
        Map<String, String> namesById = new HashMap<>(account.groupsByDn());
        Set<String> withDn = new HashSet<>(namesById.values());
        account.groups().stream().filter(name -> !withDn.contains(name)).forEach(name -> namesById.put(name, name));

        Set<String> roles = new TreeSet<>();
        namesById.forEach((id, name) -> {
            Optional<Set<String>> ofDn = dnOf(id).map(rolesByDn::get);
            ofDn.ifPresent(roles::addAll);
            if (rolesByGroup.containsKey(name)) {
                roles.addAll(rolesByGroup.get(name));
            } else if (ofDn.isEmpty() && isOwnRole(name)) {
                roles.add(name);
            }
        });
        return roles;
    }

    /** A directory serves many applications, so its group {@code admin} need not be meant for this broker. */
    private static boolean isOwnRole(String group) {
        return User.isRole(group) && !group.equals(User.ADMIN) && !group.equals(User.MONITOR);
    }
}
