package io.epona.broker.settings.key;

import java.util.Arrays;
import java.util.Optional;

/** The settings of a queue or topic. A new one needs a row here, and a place in the settings record that carries it. */
public enum DestinationKey {
    MAX_DELIVERIES(
            "maxDeliveries",
            Scope.CONFIGURABLE,
            "10",
            AllowedValues.whole(AllowedValues.MAX_DELIVERIES),
            "delivery attempts before a message is dead-lettered; 0: unlimited"),
    REDELIVERY_DELAY_MS(
            "redeliveryDelayMs",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.duration(),
            "delay before the first redelivery"),
    REDELIVERY_BACKOFF(
            "redeliveryBackoff",
            Scope.CONFIGURABLE,
            "2",
            AllowedValues.decimal(1, AllowedValues.MAX_BACKOFF),
            "exponential backoff multiplier for the redelivery delay"),
    MAX_REDELIVERY_DELAY_MS(
            "maxRedeliveryDelayMs",
            Scope.CONFIGURABLE,
            "60000",
            AllowedValues.duration(),
            "maximum redelivery delay, before jitter"),
    REDELIVERY_JITTER(
            "redeliveryJitter",
            Scope.CONFIGURABLE,
            "0.1",
            AllowedValues.decimal(0, 1),
            "fraction by which each delay is randomly lengthened or shortened"),
    DEAD_LETTER_QUEUE(
            "deadLetterQueue",
            Scope.CONFIGURABLE,
            "DLQ.*",
            AllowedValues.text(),
            "queue for messages that reach `maxDeliveries`, as `name` or `queue://name`; `*` expands to the"
                    + " destination's name; empty: drop them"),
    EXPIRY_QUEUE(
            "expiryQueue",
            Scope.CONFIGURABLE,
            "",
            AllowedValues.text(),
            "queue for expired messages, named like `deadLetterQueue`; empty: drop them"),
    MAX_MESSAGES(
            "maxMessages",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.whole(AllowedValues.MAX_COUNT),
            "maximum number of messages in a queue, or in each subscription to a topic; 0: unlimited"),
    MAX_BYTES(
            "maxBytes",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.size(),
            "maximum total size of those messages; 0: unlimited"),
    MAX_AGE_MS(
            "maxAgeMs",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.duration(),
            "maximum age of the oldest message; 0: unlimited"),
    AT_LIMIT(
            "atLimit",
            Scope.CONFIGURABLE,
            "block",
            AllowedValues.oneOf("block", "refuse", "dropOldest", "deadLetter"),
            "overflow policy when a [limit](configuration.md#destination-limits) is reached"),
    RETENTION_MS(
            "retentionMs",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.duration(),
            "how long consumed messages are retained for [replay](../guide/replay.md); 0: no retention, unless"
                    + " `retentionBytes` is set"),
    RETENTION_BYTES(
            "retentionBytes",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.size(),
            "how many bytes of the destination's newest messages are retained; 0: no size limit"),
    INDEXED_PROPERTIES(
            "indexedProperties",
            Scope.CONFIGURABLE,
            "",
            AllowedValues.names(),
            "message properties to [index](../operations/administration.md#the-index) for search and selectors"),
    TRACE(
            "trace",
            Scope.CONFIGURABLE,
            "on",
            AllowedValues.oneOf("on", "sampled", "off"),
            "which deliveries are recorded in memory for [message traces](../operations/administration.md#trace); `sampled`: one in a"
                    + " hundred"),
    DUPLICATE_WINDOW(
            "duplicateWindow",
            Scope.CONFIGURABLE,
            "20000",
            AllowedValues.whole(AllowedValues.MAX_DUPLICATE_WINDOW),
            "how many of the latest ids are remembered for [duplicate detection](../guide/duplicate-detection.md); 0: none"),
    DUPLICATE_ID_KEY(
            "duplicateIdKey",
            Scope.CONFIGURABLE,
            "JMS_Epona_DuplicateId",
            AllowedValues.text(),
            "message property that holds that id"),
    KIND(
            "kind",
            Scope.CONFIGURABLE,
            "auto",
            AllowedValues.oneOf("auto", "queue", "topic"),
            "what an AMQP or STOMP [address without a kind](../guide/destinations.md#addresses-without-a-kind) means;"
                    + " `auto`: whichever exists, else a queue"),
    FOREIGN_SYNTAX(
            "foreignSyntax",
            Scope.CONFIGURABLE,
            "reject",
            AllowedValues.oneOf("warn", "reject", "allow"),
            "what happens if an AMQP or STOMP client uses a name or property in "
                    + "[another broker's syntax](foreign-syntax.md)"),
    AUTO_DELETE_AFTER_MS(
            "autoDeleteAfterMs",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.duration(),
            "how long an automatically created destination is empty and unused before it is"
                    + " [deleted](../guide/destinations.md#idle-destinations); 0: never for a queue, 5 minutes for a"
                    + " topic"),
    DELIVERY_RATE(
            "deliveryRate",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.decimal(0, AllowedValues.MAX_RATE),
            "maximum messages per second that a queue, or each subscription to a topic,"
                    + " [delivers](../guide/destinations.md#delivery-rate); 0: unlimited"),
    ACK_TIMEOUT_MS(
            "ackTimeoutMs",
            Scope.CONFIGURABLE,
            "0",
            AllowedValues.duration(),
            "how long a consumer may leave a message unacknowledged before it is redelivered; 0: unlimited"),
    STICKY_GROUPS(
            "stickyGroups",
            Scope.CONFIGURABLE,
            "false",
            AllowedValues.oneOf("true", "false"),
            "whether a message group [stays with its consumer](../guide/message-groups.md#sticky-groups) until that"
                    + " closes"),
    EXCLUSIVE(
            "exclusive",
            Scope.PROPERTY_ONLY,
            "false",
            AllowedValues.oneOf("true", "false"),
            "deliver to one consumer at a time"),
    LAST_VALUE_KEY(
            "lastValueKey",
            Scope.PROPERTY_ONLY,
            "",
            AllowedValues.text(),
            "message property for each of whose values only the latest message is kept"),
    PAUSED("paused", Scope.PAUSE, "", AllowedValues.oneOf("senders", "receivers", "both"), "which clients are paused"),
    PAUSE_REASON("pauseReason", Scope.PAUSE, "", AllowedValues.text(), "reason for the pause");

    /** Where a key is set. */
    public enum Scope {
        /** For a name pattern in the configuration, and as a property of one destination. */
        CONFIGURABLE,
        /** Only as a property. */
        PROPERTY_ONLY,
        /** As a property, by the operations that pause and resume. */
        PAUSE
    }

    private final String key;
    private final Scope scope;
    private final String defaultText;
    private final AllowedValues allowed;
    private final String meaning;

    DestinationKey(String key, Scope scope, String defaultText, AllowedValues allowed, String meaning) {
        this.key = key;
        this.scope = scope;
        this.defaultText = defaultText;
        this.allowed = allowed;
        this.meaning = meaning;
    }

    public static Optional<DestinationKey> named(String key) {
        return Arrays.stream(values()).filter(each -> each.key.equals(key)).findFirst();
    }

    public String key() {
        return key;
    }

    public Scope scope() {
        return scope;
    }

    public String defaultText() {
        return defaultText;
    }

    public AllowedValues allowed() {
        return allowed;
    }

    /** Returns the meaning in the manual's Markdown. */
    public String meaning() {
        return meaning;
    }
}
