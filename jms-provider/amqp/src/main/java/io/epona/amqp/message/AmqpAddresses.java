package io.epona.amqp.message;

import io.epona.gateway.message.Address;
import io.epona.protocol.wire.DestinationKind;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Translates between AMQP addresses and destinations. */
public final class AmqpAddresses {

    private AmqpAddresses() {}

    /**
     * The destination that an address names. A capability decides the kind, and otherwise a prefix: {@code queue://},
     * STOMP's {@code /queue/}, or {@code /queues/} before a percent-encoded name, and the same for topics. A prefix
     * that contradicts the capability is part of the name. The name is not validated.
     *
     * @param kindFromCapability {@code NONE} if there is none
     * @return null for a null address; of kind {@code NONE} if neither a capability nor a prefix tells it
     */
    public static Address parse(String address, DestinationKind kindFromCapability) {
        if (address == null) {
            return null;
        }
        if (kindFromCapability != DestinationKind.TOPIC) {
            String name = nameAfter(address, "queue");
            if (name != null) {
                return new Address(DestinationKind.QUEUE, name);
            }
        }
        String name = kindFromCapability == DestinationKind.QUEUE ? null : nameAfter(address, "topic");
        return name == null ? new Address(kindFromCapability, address) : new Address(DestinationKind.TOPIC, name);
    }

    /**
     * The address of a destination: its plain name, which a JMS client shows as it is. Only a name that itself looks
     * prefixed gets a prefix.
     */
    public static String format(Address address) {
        String name = address.name();
        if (parse(name, DestinationKind.NONE).kind() == DestinationKind.NONE) {
            return name;
        }
        return (address.kind() == DestinationKind.TOPIC ? "topic://" : "queue://") + name;
    }

    private static String nameAfter(String address, String kind) {
        if (address.startsWith(kind) && address.startsWith("://", kind.length())) {
            return address.substring(kind.length() + "://".length());
        } else if (!address.startsWith("/") || !address.startsWith(kind, 1)) {
            return null;
        }
        String rest = address.substring(1 + kind.length());
        if (rest.startsWith("s/")) {
            return percentDecoded(rest.substring(2));
        }
        return rest.startsWith("/") ? rest.substring(1) : null;
    }

    private static String percentDecoded(String text) {
        try {
            // In a path, a plus sign is not a space.
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            // A percent sign without two digits shows that the client has not encoded the name.
            return text;
        }
    }
}
