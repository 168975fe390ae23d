package io.epona.broker.session;

import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.ClaimedProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.ImportedMessageFlag;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.message.SenderStamper;
import io.epona.protocol.message.SenderStamper.Claim;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides the {@code JMSXUserID} of what one connection sends to a broker with logins. A broker that verifies senders
 * names the sender of every message; any other checks only the messages that name one. Event loop only.
 *
 * <p>It is decided once, when a message or a schedule enters the broker. Every later copy keeps the properties, so
 * nothing else needs to know the sender.
 */
public final class SenderVerifier {
    private final ConnectionAuthorizer authorizer;
    private final OriginVerifier origins;

    SenderVerifier(ConnectionAuthorizer authorizer) {
        this.authorizer = authorizer;
        this.origins = new OriginVerifier(authorizer);
    }

    /**
     * Returns a message as it is to be stored, which is the same object if nothing changes. Its checksum must have been
     * verified, since a copy has a new one.
     *
     * @param isRejectable false if the client awaits no outcome. Its call has returned, so it is better to correct a
     *     false name than to lose the message
     */
    StoredMessage check(SentMessage sent, boolean isRejectable) throws RequestRejectedException {
        StoredMessage message = sent.stored();
        int claims = sent.claims();
        if (authorizer.verifiesSenders() ? sent.isWellFormed() : (claims & ~ClaimedProperties.ORIGIN) != 0) {
            message = stamp(message, (claims & ClaimedProperties.STAMP) != 0, isRejectable);
        }
        return (claims & ClaimedProperties.ORIGIN) != 0 && authorizer.isRestricted()
                ? origins.withoutForgery(message)
                : message;
    }

    private StoredMessage stamp(StoredMessage message, boolean hasStamp, boolean isRejectable)
            throws RequestRejectedException {
        EncodedMessage encoded = new EncodedMessage();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        Claim claim = claimOf(encoded);
        boolean namesAll = authorizer.verifiesSenders();
        boolean isImported = ImportedMessageFlag.isSet(message.buffer(), message.offset());
        boolean namesAnother = claim.isPresent() && !isOwn(claim.name()) && (isImported || !claim.isInherited());
        // A true claim stays as it was sent, which keeps the signature of an AMQP message valid.
        boolean needsStamp = namesAll || hasStamp;
        if (namesAnother || isImported) {
            String name = encoded.text(MessagePart.DESTINATION);
            PermissionScope scope = encoded.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
            if (authorizer.has(Permission.IMPERSONATE, scope)) {
                // An import restores a message as it was, even without a sender.
                return isImported || claim.name() == null || !needsStamp ? message : copy(encoded, claim, claim.name());
            } else if (namesAnother) {
                RequestRejectedException forgery = forgery(claim.name(), scope);
                // Unless all messages have a stamp, a forwarder cannot be told from a forger.
                if (isRejectable && (namesAll || isImported)) {
                    throw forgery;
                }
            }
        }
        return needsStamp || namesAnother
                ? copy(encoded, claim, namesAll || claim.isPresent() ? ownName() : null)
                : message;
    }

    /** Returns the properties of a schedule's messages, whose sender is whoever creates the schedule. */
    public Map<String, String> stamp(Map<String, String> properties, PermissionScope destination)
            throws RequestRejectedException {
        if (!authorizer.knowsSenders()) {
            return properties;
        }
        Map<String, String> stamped = new LinkedHashMap<>();
        String sender = authorizer.verifiesSenders() ? ownName() : null;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            if (!SenderStamper.isUserId(property.getKey())) {
                stamped.put(property.getKey(), property.getValue());
            } else if (isOwn(property.getValue()) || authorizer.has(Permission.IMPERSONATE, destination)) {
                sender = property.getValue();
            } else {
                throw forgery(property.getValue(), destination);
            }
        }
        origins.removeForgery(stamped, destination);
        boolean hasStamp = stamped.remove(SenderProperties.STAMP) != null;
        if (sender != null) {
            stamped.put(SenderProperties.USER_ID, sender);
        }
        if (sender != null && (hasStamp || authorizer.verifiesSenders())) {
            stamped.put(SenderProperties.STAMP, sender);
        }
        return stamped;
    }

    /** Null for an anonymous client. */
    private String ownName() {
        return authorizer.user() == null ? null : authorizer.user().name();
    }

    private boolean isOwn(String name) {
        return name != null && name.equals(ownName());
    }

    private Claim claimOf(EncodedMessage message) throws RequestRejectedException {
        try {
            return SenderStamper.read(message);
        } catch (MalformedMessageException e) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_MESSAGE, "cannot set " + SenderProperties.USER_ID + ": " + e.getMessage());
        }
    }

    private static StoredMessage copy(EncodedMessage message, Claim claim, String user) {
        NioBuffer copy = SenderStamper.stamp(message, claim, user);
        return new StoredMessage(copy, 0, copy.capacity(), MessageChecksum.of(copy, 0, copy.capacity()));
    }

    /** Audits the attempt. */
    private RequestRejectedException forgery(String claimed, PermissionScope destination) {
        authorizer.auditDenial(Permission.IMPERSONATE, destination);
        boolean isShown = claimed != null && claimed.length() <= Protocol.MAX_USER_LENGTH;
        return new RequestRejectedException(
                ErrorCode.FORGED_SENDER,
                "JMSXUserID is not the authenticated user, which needs the permission impersonate: user="
                        + authorizer.userName() + " claimed=" + (isShown ? claimed : "(not one name)")
                        + " destination=" + destination);
    }
}
