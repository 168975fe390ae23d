package io.epona.broker.destination.policy;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;

/** Validates the names of queues, topics and subscriptions. */
public final class DestinationNameValidator {
    private DestinationNameValidator() {}

    /** Rejects a wildcard topic as the destination of a send. */
    public static void checkNoWildcard(String name, boolean isQueue) throws RequestRejectedException {
        if (!isQueue && NamePattern.isPattern(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "cannot send to a wildcard topic: topic=" + name);
        }
    }

    public static void check(String name) throws RequestRejectedException {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > Protocol.MAX_NAME_LENGTH) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "name must have 1 to " + Protocol.MAX_NAME_LENGTH + " bytes: length=" + name.length());
        }
        if (name.chars().anyMatch(Character::isISOControl)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "name must not have control characters: length=" + name.length());
        }
    }
}
