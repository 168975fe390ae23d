package io.epona.stomp.frame;

import io.epona.protocol.ErrorCode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** The versions of STOMP, oldest first, and how each escapes headers. */
public enum StompVersion {
    V1_0("1.0"),
    V1_1("1.1"),
    V1_2("1.2");

    /** The value of the {@code version} header in the error for an unsupported one. */
    public static final String SUPPORTED = "1.0,1.1,1.2";

    private final String label;

    StompVersion(String label) {
        this.label = label;
    }

    /** As in the {@code version} header. */
    public String label() {
        return label;
    }

    /**
     * Returns the highest version that the client accepts.
     *
     * @param accepted null for a 1.0 client
     */
    public static StompVersion negotiate(String accepted) {
        List<String> labels = List.of(Objects.requireNonNullElse(accepted, V1_0.label)
                .replace(" ", "")
                .split(","));
        return Arrays.stream(values())
                .filter(version -> labels.contains(version.label))
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new StompException(
                        ErrorCode.UNSUPPORTED_VERSION, "no STOMP version in common: supported=" + SUPPORTED));
    }

    /**
     * Copies a header's name or value. What this version cannot express is replaced, so it cannot end the header.
     *
     * @param out has room for twice the text, from the offset on
     * @return the offset after the copy
     */
    int escape(byte[] utf8, boolean isName, byte[] out, int offset) {
        int at = offset;
        for (byte next : utf8) {
            if (next > '\r' && next != ':' && next != '\\' || next < 0) {
                out[at++] = next;
            } else {
                String escaped = escape((char) next, isName);
                for (int i = 0; i < escaped.length(); i++) {
                    out[at++] = (byte) escaped.charAt(i);
                }
            }
        }
        return at;
    }

    private String escape(char c, boolean isName) {
        return switch (c) {
            case '\0' -> " ";
            case '\r' -> this == V1_2 ? "\\r" : " ";
            case '\n' -> this == V1_0 ? " " : "\\n";
            case '\\' -> this == V1_0 ? "\\" : "\\\\";
            case ':' -> this != V1_0 ? "\\c" : isName ? " " : ":";
            default -> String.valueOf(c);
        };
    }

    /** @param isLenient whether an undefined escape sequence stands for itself, instead of being an error */
    String unescape(String text, boolean isLenient) {
        if (this == V1_0) {
            // The examples of that specification have a space after the colon.
            return text.strip();
        } else if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int escape = c == '\\' && i + 1 < text.length() ? "rnc\\".indexOf(text.charAt(i + 1)) : -1;
            if (escape >= 0) {
                out.append("\r\n:\\".charAt(escape));
                i++;
            } else if (c != '\\' || isLenient) {
                out.append(c);
            } else {
                throw StompException.malformed("header has an undefined escape sequence: index=" + i);
            }
        }
        return out.toString();
    }
}
