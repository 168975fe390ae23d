package io.epona.broker.destination;

import io.epona.broker.agent.RefusedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;

/** Validates the names of queues, topics and subscriptions. */
public final class DestinationName {
    private DestinationName() {}

    public static void check(String name) throws RefusedException {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > Protocol.MAX_NAME_LENGTH) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "name must have 1 to " + Protocol.MAX_NAME_LENGTH + " bytes: length=" + name.length());
        }
        if (name.chars().anyMatch(Character::isISOControl)) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION, "name must not have control characters: length=" + name.length());
        }
    }
}
