package io.epona.broker.session;

import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.ClaimedProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.ValueKind;
import java.util.Map;

/**
 * Removes a dead letter's origin from what one connection sends, unless its user may send to that origin. Otherwise an
 * operator who returns dead letters would deliver the message where its sender cannot. Event loop only.
 */
final class OriginVerifier {
    private static final int MAX_URI_LENGTH = "queue://".length() + Protocol.MAX_NAME_LENGTH;

    private final ConnectionAuthorizer authorizer;

    OriginVerifier(ConnectionAuthorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Returns a well-formed message itself, or a copy without its origin. */
    StoredMessage withoutForgery(StoredMessage message) {
        EncodedMessage encoded = new EncodedMessage();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        String name = encoded.text(MessagePart.DESTINATION);
        PermissionScope target = encoded.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
        return hasPermittedOrigin(encoded) || authorizer.has(Permission.IMPERSONATE, target)
                ? message
                : new EncodedMessageCopier().withProperty(message, ClaimedProperties.ORIGINAL_DESTINATION, null);
    }

    /** Does the same to the properties of a schedule's messages. */
    void removeForgery(Map<String, String> properties, PermissionScope target) {
        String origin = properties.get(ClaimedProperties.ORIGINAL_DESTINATION);
        if (origin != null && !maySendTo(origin) && !authorizer.has(Permission.IMPERSONATE, target)) {
            properties.remove(ClaimedProperties.ORIGINAL_DESTINATION);
        }
    }

    /** No client repeats the property, and each value would cost a decision. */
    private boolean hasPermittedOrigin(EncodedMessage message) {
        String origin = null;
        try {
            for (ValueReader property = message.properties(new ValueReader()); property.next(); ) {
                if (!ClaimedProperties.isOrigin(property)) {
                    continue;
                } else if (origin != null
                        || property.kind() != ValueKind.TEXT
                        || property.contentLength() > MAX_URI_LENGTH) {
                    return false;
                }
                origin = (String) property.value();
            }
        } catch (MalformedMessageException _) {
            return false;
        }
        return origin != null && maySendTo(origin);
    }

    private boolean maySendTo(String origin) {
        try {
            PermissionScope scope = PermissionScope.parse(origin);
            return authorizer.has(Permission.SEND, scope) || authorizer.has(Permission.ADMINISTER, scope);
        } catch (IllegalArgumentException _) {
            // It names no destination.
            return false;
        }
    }
}
