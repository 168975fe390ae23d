package io.epona.perf.result;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Keeps passwords and tokens out of result files and error messages. */
public final class Secrets {
    /** Stands for a secret. */
    public static final String HIDDEN = "(not shown)";

    private static final String NAME = "(?i)(?:passw|passcode|passphrase|pwd|credential|secret|token|jaas"
            + "|(?:api|access|private)[._-]?key)[\\w.-]*(?<!file)";
    private static final Pattern SECRET_NAME = Pattern.compile(NAME + "$");
    /** A password may contain a slash. But after a port and a question mark, an at sign belongs to an option. */
    private static final Pattern USER_IN_URL =
            Pattern.compile("(://[^/:@\\s\\[]*:)(?:(?!\\d+(?:[,/)][^?\\s]*)?\\?)\\S*|[^/\\s]*)(?=@)");

    private static final Pattern OPTION_OF_URL = Pattern.compile("([?&;][\\w.-]*" + NAME + "=)[^&]*");
    /** The value of a property may contain any character. */
    private static final Pattern PROPERTY =
            Pattern.compile("((?:^|[\\s='])[\\w.-]*" + NAME + "(?:=|:(?=\\S))).*", Pattern.DOTALL);

    private Secrets() {}

    /** Whether the name of a property suggests that its value is a secret. */
    public static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).find();
    }

    /** Hides the secrets in {@code NAME=VALUE} and in URLs. */
    public static String hide(String text) {
        String hidden = text;
        for (Pattern pattern : List.of(PROPERTY, OPTION_OF_URL, USER_IN_URL)) {
            hidden = pattern.matcher(hidden).replaceAll("$1" + HIDDEN);
        }
        return hidden;
    }

    /** Returns a copy of a JSON value without its secrets. */
    public static Object hideIn(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> copy = new LinkedHashMap<>();
            map.forEach((name, each) -> copy.put(name.toString(), isSecret(name.toString()) ? HIDDEN : hideIn(each)));
            return copy;
        } else if (value instanceof List<?> list) {
            return list.stream().map(Secrets::hideIn).toList();
        }
        return value instanceof String text ? hide(text) : value;
    }
}
