package io.epona.broker.destination.schedule;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Limits a schedule so that its journal record and each of its messages can be encoded and delivered. */
public final class ScheduleSizeValidator {
    /** Leaves room for the headers and for the properties that the broker adds. */
    private static final int MAX_LENGTH = Protocol.MAX_MESSAGE_LENGTH - 4 * 1024;

    private static final int MAX_PROPERTIES = 65_000;
    /** Kind, bits and two length prefixes of an encoded property. */
    private static final int PROPERTY_OVERHEAD = 15;

    private ScheduleSizeValidator() {}

    /** Measures text as it will be encoded: malformed UTF-8 in a frame has tripled in length by now. */
    public static void check(Map<String, String> properties, String body) throws RequestRejectedException {
        require("schedule has too many properties: count=", properties.size(), MAX_PROPERTIES);
        long length = length(body);
        for (Map.Entry<String, String> property : properties.entrySet()) {
            int keyLength = length(property.getKey());
            int valueLength = length(property.getValue());
            require("property is too long: length=", Math.max(keyLength, valueLength), Protocol.MAX_TEXT_LENGTH);
            length += PROPERTY_OVERHEAD + keyLength + valueLength;
        }
        require("schedule's message is too long: length=", length, MAX_LENGTH);
    }

    private static int length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void require(String problem, long value, int limit) throws RequestRejectedException {
        if (value > limit) {
            throw new RequestRejectedException(ErrorCode.MESSAGE_TOO_LONG, problem + value + " limit=" + limit);
        }
    }
}
