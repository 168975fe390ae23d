package io.epona.protocol.text;

import io.epona.protocol.Protocol;

/** Validates destination, subscription and client names, which must be printable and fit into a frame. */
public final class JmsNameValidator {
    private JmsNameValidator() {}

    /** Describes what is wrong with a name, or returns null if it is valid. */
    public static String findProblem(String name) {
        String fault = findLengthProblem(name);
        for (int i = 0; fault == null && i < name.length(); i++) {
            if (Character.isISOControl(name.charAt(i))) {
                fault = "has a control character: index=" + i;
            }
        }
        return fault;
    }

    /** As {@link #findProblem}, but allows control characters. */
    public static String findLengthProblem(String name) {
        if (name == null || name.isEmpty()) {
            return "is missing: name=" + name;
        } else if (!Utf8.isWellFormed(name)) {
            return "has half of a surrogate pair: length=" + name.length();
        }
        int length = Utf8.encode(name).length;
        return length > Protocol.MAX_NAME_LENGTH
                ? "is too long: length=" + length + " limit=" + Protocol.MAX_NAME_LENGTH
                : null;
    }
}
