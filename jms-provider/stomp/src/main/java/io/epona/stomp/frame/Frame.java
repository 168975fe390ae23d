package io.epona.stomp.frame;

import io.epona.protocol.text.JmsNameValidator;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * A frame from a client. The accessors throw {@link StompException} for a header that is missing or invalid.
 *
 * @param headers unescaped; of a repeated header, the first value
 */
public record Frame(Command command, Map<String, String> headers, byte[] body) {
    /** Returns the value of the first of these headers that is present; null if none is. */
    public String header(String... names) {
        for (String name : names) {
            String value = headers.get(name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** Returns a header that must be present. */
    public String required(String name) {
        String value = headers.get(name);
        if (value == null) {
            throw StompException.violation("header is missing: command=" + command + " header=" + name);
        }
        return value;
    }

    /** Like {@link #header}, for a value that the broker keeps as a name. */
    public String name(String... names) {
        String value = header(names);
        String problem = value == null ? null : JmsNameValidator.findProblem(value);
        if (problem != null) {
            throw StompException.violation("name " + problem + " header=" + present(names));
        }
        return value;
    }

    /** Like {@link #name}, for a header that must be present. */
    public String requiredName(String name) {
        required(name);
        return name(name);
    }

    /** Like {@link #header}, for a boolean, which is false if absent. */
    public boolean flag(String... names) {
        String value = header(names);
        return switch (value == null ? "false" : value.toLowerCase(Locale.ROOT)) {
            // Perl has no other booleans than numbers.
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(present(names), "true,false,1,0");
        };
    }

    /** Like {@link #header}, for a number that is not negative. */
    public long number(long ifAbsent, String... names) {
        String value = header(names);
        long number = value == null ? ifAbsent : parseNumber(value);
        if (value != null && number < 0) {
            throw invalid(present(names), "0.." + Long.MAX_VALUE);
        }
        return number;
    }

    /** Returns a negative value for anything but a number that is not negative. */
    public static long parseNumber(String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    /** The error for a header that is present, with a value that is not allowed. */
    public StompException invalid(String name, String allowed) {
        return StompException.violation("header has an invalid value: header=" + name + " value="
                + StompException.excerpt(headers.get(name)) + " allowed=" + allowed);
    }

    private String present(String... names) {
        return Arrays.stream(names).filter(headers::containsKey).findFirst().orElseThrow();
    }
}
