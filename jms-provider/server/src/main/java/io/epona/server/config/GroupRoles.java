package io.epona.server.config;

import io.epona.broker.users.DirectorySettings;
import io.epona.protocol.text.ValueText;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code directory.roles}: pairs {@code role=group}, separated by semicolons or line breaks. */
final class GroupRoles {
    private static final String QUOTED = "\"[^\"\\n]*\"|'[^'\\n]*'|\\u201C[^\\u201D]*\\u201D|\\u2018[^\\u2019]*\\u2019";
    private static final String BLANKS = "[\\h\\r]*+";

    /** The groups are the role, a quoted group and an unquoted one. None of them is set for an empty pair. */
    private static final Pattern PAIR = Pattern.compile(BLANKS + "(?:([^=;\\n]*+)=" + BLANKS + "(?:(" + QUOTED + ")"
            + BLANKS + "|((?:[^;\\n\\\\]|\\\\.?)++)))?(?:[;\\n]|\\z)");

    private static final Pattern ESCAPED = Pattern.compile("\\\\([,;+<>#])");

    private GroupRoles() {}

    /**
     * Returns the roles by group.
     *
     * @throws IllegalArgumentException if the text is malformed or ambiguous
     */
    static Map<String, Set<String>> parse(String text, Consumer<String> onWarning) {
        Map<String, Set<String>> roles = new HashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int start = 0; start < text.length(); start = pair.end()) {
            if (!pair.region(start, text.length()).lookingAt()) {
                throw malformed("", text.substring(start).split("[;\\n]", 2)[0]);
            } else if (pair.group(1) != null) {
                String quoted = pair.group(2);
                String group = quoted == null
                        ? checkUnquoted(ValueText.strip(pair.group(3)), onWarning)
                        : quoted.substring(1, quoted.length() - 1);
                if (group.isEmpty()) {
                    throw malformed("", pair.group());
                }
                roles.computeIfAbsent(unescape(group), _ -> new TreeSet<>()).add(ValueText.strip(pair.group(1)));
            }
        }
        return roles;
    }

    private static String checkUnquoted(String group, Consumer<String> onWarning) {
        if (DirectorySettings.dnOf(group).isPresent()) {
            return group;
        } else if (group.matches("[\"\u201C\u2018].*|'.*'")) {
            throw malformed(", with one group in a pair of quotes", group);
        } else if (group.matches("[^/].*=[^=].*")) {
            // A wrong separator, or a DN with a comma that is not escaped. Paths and Base64 may have an equals sign.
            throw malformed(", where a group with = is a valid DN or in quotes", group);
        } else if (group.matches(".*[^\\\\],.*")) {
            onWarning.accept(
                    "directory.roles reads this as one group; quote it, or repeat the role for each: group=" + group);
        }
        return group;
    }

    /** A name may be escaped as it would be in a DN. */
    private static String unescape(String group) {
        return DirectorySettings.dnOf(group).isPresent()
                ? group
                : ESCAPED.matcher(group).replaceAll("$1");
    }

    private static IllegalArgumentException malformed(String rule, String found) {
        return new IllegalArgumentException(
                "directory.roles must be role=group;role=group" + rule + ": found=" + found);
    }
}
