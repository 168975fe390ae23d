package io.epona.stomp.message;

import io.epona.gateway.message.InvalidMessageException;
import io.epona.gateway.message.Values;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/** Writes the values of a map message as a JSON object, and those of a stream message as an array. */
final class JsonBody {
    private static final int EXTRA_LENGTH = 1024 * 1024;

    private final StringBuilder json = new StringBuilder();
    /** Escaping makes a control character six times as long, which the heap may not hold for a large message. */
    private final long maxLength;

    private JsonBody(ByteBuffer values, char opening) {
        maxLength = 2L * values.remaining() + EXTRA_LENGTH;
        json.append(opening);
    }

    static ByteBuffer ofMap(ByteBuffer values) throws InvalidMessageException {
        JsonBody body = new JsonBody(values, '{');
        for (Map.Entry<String, Object> entry : Values.decodeMap(values).entrySet()) {
            body.separate();
            body.appendString(entry.getKey());
            body.json.append(':');
            body.append(entry.getValue());
        }
        return body.end('}');
    }

    static ByteBuffer ofStream(ByteBuffer values) throws InvalidMessageException {
        JsonBody body = new JsonBody(values, '[');
        for (Object value : Values.decodeList(values)) {
            body.separate();
            body.append(value);
        }
        return body.end(']');
    }

    private void separate() {
        json.append(json.length() > 1 ? "," : "");
    }

    private void append(Object value) throws InvalidMessageException {
        if (value instanceof byte[] bytes) {
            appendString(Base64.getEncoder().encodeToString(bytes));
        } else if (value == null
                || value instanceof Boolean
                || value instanceof Number number && Double.isFinite(number.doubleValue())) {
            json.append(value);
        } else {
            appendString(value.toString());
        }
    }

    private void appendString(String text) throws InvalidMessageException {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (json.length() > maxLength) {
                throw new InvalidMessageException("body is too long as JSON: limit=" + maxLength);
            } else if (c < ' ') {
                json.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        json.append('"');
    }

    private ByteBuffer end(char closing) {
        return ByteBuffer.wrap(json.append(closing).toString().getBytes(StandardCharsets.UTF_8));
    }
}
