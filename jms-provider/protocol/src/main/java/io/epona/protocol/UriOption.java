package io.epona.protocol;

import io.epona.protocol.text.QuantityUnit;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The options of a connection URI: the one place that knows their names, defaults, ranges and units. */
public enum UriOption {
    /** How long the event loop polls after each event. */
    BUSY_POLL_US(
            "busyPollUs",
            0,
            0,
            Protocol.MAX_BUSY_POLL_US,
            "microseconds of [busy polling](#busy-polling) after each event, which trades a core for latency"),
    /** How many connections share a socket. */
    CONNECTIONS_PER_SOCKET(
            "connectionsPerSocket",
            Protocol.MAX_LINKS,
            1,
            Protocol.MAX_LINKS,
            "maximum number of connections multiplexed over one socket to the same broker"),
    /** Longest time to connect one socket. */
    CONNECT_TIMEOUT_MS("connectTimeoutMs", 5_000, 1, 600_000, "timeout for connecting one socket"),
    /** Priority of consumers. */
    CONSUMER_PRIORITY(
            "consumerPriority",
            0,
            -1_000,
            1_000,
            "consumers with a higher priority are served first while they have capacity"),
    /** Whether a commit on several shards returns without waiting for any but its coordinator. */
    EARLY_SHARD_COMMITS(
            "earlyShardCommits",
            false,
            "`true`: a local commit on several shards returns once it is decided, perhaps before all of them show it"),
    /** Whether {@code XAResource.end} returns without waiting for the broker. */
    EARLY_BRANCH_ENDS(
            "earlyBranchEnds",
            false,
            "`true`: `XAResource.end` does not wait for the broker, and `prepare` or `commit` reports a rollback"
                    + " instead"),
    /** Whether {@code XAResource.start} returns without waiting for the broker. */
    EARLY_BRANCH_STARTS(
            "earlyBranchStarts",
            false,
            "`true`: `XAResource.start` does not wait for the broker, and `prepare` or `commit` reports a rollback"
                    + " instead"),
    /** Heartbeat interval. */
    HEARTBEAT_MS(
            "heartbeatMs",
            10_000,
            100,
            600_000,
            "idle time after which a heartbeat is sent; a cluster lowers it to 1000"),
    /** The limit of a growing prefetch window. */
    MAX_PREFETCH_MESSAGES(
            "maxPrefetchMessages",
            10_000,
            0,
            60_000,
            "limit to which the prefetch grows for a fast, sole consumer; if only `prefetchMessages` is set, it does not grow"),
    /** Prefetch limit in bytes. */
    PREFETCH_BYTES("prefetchBytes", 1_048_576, 1, 1_073_741_824, "maximum bytes prefetched per consumer"),
    /** The initial prefetch window, in messages. */
    PREFETCH_MESSAGES("prefetchMessages", 1_000, 0, 60_000, "messages prefetched per consumer"),
    /** Whether opening a durable subscription with another definition replaces it, as JMS prescribes. */
    REPLACE_SUBSCRIPTIONS(
            "replaceSubscriptions",
            true,
            "`false`: opening a durable subscription with another topic, selector or `noLocal` fails, instead of deleting its"
                    + " messages"),
    /** Longest time to wait for the response of a connected broker. */
    REQUEST_TIMEOUT_MS(
            "requestTimeoutMs", 30_000, 0, Integer.MAX_VALUE, "timeout for a response from the broker; 0: none"),
    /** Whether the resume timeout fails only the calls, and not the connection. */
    RESUME_FOREVER(
            "resumeForever",
            true,
            "`false`: the connection [fails for good](#replacing-failover) after `resumeTimeoutMs`, instead of only its calls"),
    /** Longest time that calls wait for a reconnect. */
    RESUME_TIMEOUT_MS(
            "resumeTimeoutMs",
            60_000,
            0,
            Integer.MAX_VALUE,
            "how long calls wait while the client reconnects; 0: forever"),
    /** Longest time that a send waits for the broker to have room. */
    SEND_TIMEOUT_MS(
            "sendTimeoutMs", 30_000, 0, Integer.MAX_VALUE, "how long a send blocks under backpressure; 0: forever"),
    /** Whether the client uses all shards. */
    SHARD_ROUTING(
            "shardRouting",
            true,
            "`false`: use only the [shard](../operations/shards.md#clients-that-cannot-route) that the URI names"),
    /** Whether temporary destinations are created on another shard while shard 0 is unreachable. */
    TEMPORARY_FAILOVER(
            "temporaryFailover",
            false,
            "`true`: create temporary destinations on another shard while shard 0 is [down](../operations/shards.md#when-a-shard-is-down)"),
    /** How much of a transaction is buffered for a resend after a reconnect. */
    TRANSACTION_REPLAY_BYTES(
            "transactionReplayBytes",
            16 * 1024 * 1024,
            0,
            Integer.MAX_VALUE,
            "size of the replay buffer for a transaction; a larger transaction is rolled back on disconnect"),
    /** How much a session holds of the messages that await their completion listeners. */
    COMPLETION_BACKLOG_BYTES(
            "completionBacklogBytes",
            16 * 1024 * 1024,
            0,
            Integer.MAX_VALUE,
            "size of a session's messages that await their completion listeners, beyond which asynchronous sends block; 0: no limit"),
    /** Whether {@code acknowledge} returns without waiting for the broker. */
    ASYNC_ACKNOWLEDGE(
            "asyncAcknowledge",
            false,
            "`true`: `acknowledge` [does not wait](jms-extensions.md#asynchronous-acknowledgement) for the broker"),
    /** Whether the exception listener also gets the errors that leave the connection usable. */
    REPORT_WARNINGS(
            "reportWarnings",
            false,
            "`true`: the `ExceptionListener` also gets [warnings](jms-extensions.md#warnings), which leave the connection usable");

    private final String key;
    private final int defaultValue;
    private final int min;
    private final int max;
    private final String meaning;
    private final boolean isFlag;

    /** An option that is on or off. Its value is 1 or 0, and may also be written so. */
    UriOption(String key, boolean isOnByDefault, String meaning) {
        this(key, isOnByDefault ? 1 : 0, 0, 1, meaning, true);
    }

    UriOption(String key, int defaultValue, int min, int max, String meaning) {
        this(key, defaultValue, min, max, meaning, false);
    }

    UriOption(String key, int defaultValue, int min, int max, String meaning, boolean isFlag) {
        this.isFlag = isFlag;
        this.key = key;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
        this.meaning = meaning;
    }

    /** The name in the URI. */
    public String key() {
        return key;
    }

    /** The default value. */
    public int defaultValue() {
        return defaultValue;
    }

    /** The default value, as the manual shows it. */
    String defaultText() {
        return isFlag ? Boolean.toString(defaultValue == 1) : Integer.toString(defaultValue);
    }

    /** The values that are allowed, as text. */
    public String range() {
        return isFlag ? "true, false" : min + ".." + max;
    }

    /** The description of the option, with its unit. */
    public String meaning() {
        return meaning;
    }

    /** Returns a URI in which this option has the value, whether or not the given one has set it. */
    public String setIn(String uri, int value) {
        Matcher present = Pattern.compile("(?<=[?&])" + key + "=[^&]*").matcher(uri);
        String option = key + "=" + value;
        String separator = !uri.contains("?") ? "?" : uri.endsWith("&") || uri.endsWith("?") ? "" : "&";
        return present.find() ? present.replaceAll(option) : uri + separator + option;
    }

    /** Returns a URI in which this option has the value, unless the given one has set it. */
    public String setDefaultIn(String uri, int value) {
        return uri.contains("?" + key + "=") || uri.contains("&" + key + "=") ? uri : setIn(uri, value);
    }

    /** Returns the URI for a command or an administrator, whose connection by default ends with the resume timeout. */
    public static String forTool(String uri) {
        return RESUME_FOREVER.setDefaultIn(uri, 0);
    }

    static Optional<UriOption> named(String key) {
        return Arrays.stream(values()).filter(option -> option.key.equals(key)).findFirst();
    }

    /** The option name, numeric or string, that is closest to the given one. */
    static String nearest(String key) {
        return SpellingSuggestion.closest(
                key,
                Stream.concat(
                        Arrays.stream(values()).map(UriOption::key),
                        Arrays.stream(UriText.values()).map(UriText::key)));
    }

    int parse(String text) {
        try {
            int value = Integer.parseInt(toPlain(text));
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(invalidValue(text), e);
        }
        throw new IllegalArgumentException(invalidValue(text));
    }

    private String toPlain(String text) {
        if (isFlag && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
            return Boolean.parseBoolean(text) ? "1" : "0";
        }
        return unit().toPlain(text);
    }

    /** The name of an option ends in its unit. */
    private QuantityUnit unit() {
        if (key.endsWith("Ms")) {
            return QuantityUnit.MILLISECONDS;
        }
        return key.endsWith("Bytes") ? QuantityUnit.BYTES : QuantityUnit.NONE;
    }

    private String invalidValue(String text) {
        return "option value not allowed: option=" + key + " value=" + text + " allowed=" + range() + unit().hint(text);
    }
}
