package io.epona.jms.request;

import static io.epona.jms.link.AdminRequest.flag;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.ListingPage;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.Protocol;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.CreateSubscriptionEncoder;
import io.epona.protocol.wire.DeleteSubscriptionEncoder;
import io.epona.protocol.wire.ListSubscriptionsEncoder;
import io.epona.protocol.wire.PurgeSubscriptionEncoder;
import io.epona.protocol.wire.SeekSubscriptionEncoder;
import java.util.List;

/** Defines the requests for durable subscriptions. */
public final class SubscriptionRequests {
    private SubscriptionRequests() {}

    public static ListingRequest list(String topic) {
        return (after, maxRows) -> new AdminRequest<>(
                ShardRouting.LISTING,
                ListingPage.class,
                "list topic=" + topic,
                List.of(topic, after.clientId(), after.name()),
                (request, buffer, offset, header) -> new ListSubscriptionsEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxRows(maxRows)
                        .topic(topic)
                        .afterClientId(after.clientId())
                        .afterName(after.name())
                        .encodedLength());
    }

    /**
     * Replaces a shard's definition, if that still has a {@link ShardDefinitionRow#useStamp}.
     *
     * @param isUnconfirmed whether its messages may be dropped, since no call has confirmed it
     */
    public static AdminRequest<Void> replace(ShardDefinitionRow row, long useStamp, boolean isUnconfirmed) {
        return create(row, useStamp, isUnconfirmed);
    }

    /** Gives a shard a subscription that another one has. */
    public static AdminRequest<Void> create(ShardDefinitionRow definition) {
        return create(definition, 0, false);
    }

    private static AdminRequest<Void> create(ShardDefinitionRow definition, long replacedStamp, boolean isUnconfirmed) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "create subscription=" + definition.name(),
                List.of(definition.clientId(), definition.name(), definition.topic(), definition.selector()),
                (request, buffer, offset, header) -> new CreateSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .shared(flag(definition.isShared()))
                        .noLocal(flag(definition.isNoLocal()))
                        .replacedStamp(replacedStamp)
                        .unconfirmed(flag(isUnconfirmed))
                        .clientId(definition.clientId())
                        .subscription(definition.name())
                        .topic(definition.topic())
                        .selector(definition.selector())
                        .encodedLength());
    }

    /** @param isAll whether the purge has neither a selector nor a limit, and so ends a catch-up */
    public static BulkRequest purge(String clientId, String name, String selector, boolean isAll) {
        return (cursor, count) -> new AdminRequest<>(
                count == 0 ? Protocol.COUNT_VERSION : Protocol.MIN_VERSION,
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "purge subscription=" + name,
                List.of(clientId, name, selector),
                (request, buffer, offset, header) -> new PurgeSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .all(flag(isAll))
                        .clientId(clientId)
                        .subscription(name)
                        .selector(selector)
                        .encodedLength());
    }

    /** The response counts the messages dropped. */
    public static AdminRequest<BulkStepResult> delete(String clientId, String name, boolean isForced) {
        return new AdminRequest<>(
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "delete subscription=" + name,
                List.of(clientId, name),
                (request, buffer, offset, header) -> new DeleteSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .force(flag(isForced))
                        .clientId(clientId)
                        .subscription(name)
                        .encodedLength());
    }

    /**
     * @param topic the subscription's topic; null if there are no shards, or none has the subscription
     * @param point before the request is sent, a message id must be resolved to a position on the receiving shard
     */
    public static AdminRequest<Void> seek(String clientId, String name, String topic, StartPosition point) {
        ShardRouting routing;
        if (topic == null) {
            routing = ShardRouting.ENTRY;
        } else if (point.messageId() != null) {
            routing = ShardRouting.unpartitioned(topic, false, "seek to a message id");
        } else {
            routing = ShardRouting.slotsOf(topic, false);
        }
        return new AdminRequest<>(
                routing,
                Void.class,
                "seek subscription=" + name,
                List.of(clientId, name),
                (request, buffer, offset, header) -> new SeekSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .from(point.position())
                        .clientId(clientId)
                        .subscription(name)
                        .encodedLength());
    }
}
