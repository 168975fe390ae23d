package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.message.ImportedMessageFlag;
import io.epona.protocol.text.Utf8;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The property with which an import puts a message back exactly where it was. No route applies to such a message, and
 * only the listed durable subscriptions receive it. The property counts only with the {@link ImportedMessageFlag},
 * which a forwarded message loses.
 */
public final class ImportTargets {
    /** Holds digests, because consumers see it, and must not learn each other's names. Empty for all subscriptions. */
    public static final String PROPERTY = "JMS_Epona_ImportTargets";

    private static final String SEPARATOR = ",";

    private ImportTargets() {}

    /** The value of the property. */
    public static String encode(Collection<SubscriptionKey> subscriptions) {
        return subscriptions.stream()
                .map(key -> digest(key.clientId(), key.name()))
                .collect(Collectors.joining(SEPARATOR));
    }

    private static String digest(String clientId, String name) {
        UUID digest = UUID.nameUUIDFromBytes(Utf8.encode(clientId.length() + ":" + clientId + name));
        return Long.toHexString(digest.getLeastSignificantBits());
    }

    /** Whether a well-formed message has the property. Allocates only for an imported one. */
    public static boolean areNamedBy(StoredMessage message) {
        return valueOf(message) != null;
    }

    private static String valueOf(StoredMessage message) {
        return ImportedMessageFlag.isSet(message.buffer(), message.offset())
                ? new MessagePropertyReader(PROPERTY).valueOf(message.decode())
                : null;
    }

    /** The subscriptions that a message lists, of those that accept it. Returns the same list if it lists none. */
    static List<MessageQueue> restrict(List<MessageQueue> accepting, StoredMessage message) {
        String value = valueOf(message);
        if (value == null || value.isEmpty()) {
            return accepting;
        }
        // A client chooses the length of the value, so it is not split all at once.
        Map<String, MessageQueue> byDigest = new HashMap<>();
        for (MessageQueue queue : accepting) {
            QueueName name = queue.fullName();
            if (queue.isDurable()) {
                byDigest.put(digest(name.clientId(), name.subscription()), queue);
            }
        }
        Set<MessageQueue> listed = Pattern.compile(SEPARATOR)
                .splitAsStream(value)
                .map(byDigest::get)
                .collect(Collectors.toSet());
        return accepting.stream().filter(listed::contains).toList();
    }
}
