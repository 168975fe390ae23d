package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.DefinitionChangeLog;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import java.util.Map;

/**
 * Reports the definitions that shards have in common, and then the tombstones, which record deletions and
 * redefinitions. It leaves out the destinations that were created by use and have no properties, since each shard
 * creates and deletes those by itself.
 */
public final class ShardDefinitionReport implements Report<ShardDefinitionRow> {
    /** The maximum destination numbers examined for one page. */
    private static final int SCAN_LIMIT = 2_000;

    /** A cursor below this is a destination number. From here on, the excess is the time of a tombstone. */
    private static final long TOMBSTONES = 1L << Integer.SIZE;

    private final DestinationRegistry destinations;
    private final AccessControl access;

    public ShardDefinitionReport(DestinationRegistry destinations, AccessControl access) {
        this.access = access;
        this.destinations = destinations;
    }

    @Override
    public void fill(ReportPageBuilder<ShardDefinitionRow> page, String about, long after) {
        boolean isOfParts = about.equals(ShardDefinitionRow.RESTRICTED_PARTS);
        long cursor = Math.max(0, after);
        for (int looked = 0; destinations.numberAfter(cursor) != 0; looked++) {
            if (looked == SCAN_LIMIT || page.isFull()) {
                page.continueAfter(cursor);
                return;
            }
            cursor = destinations.numberAfter(cursor);
            if (isOfParts) {
                addRestrictedPart(page, (int) cursor);
            } else {
                addDefinition(page, (int) cursor);
            }
        }
        if (isOfParts) {
            return;
        }
        long timeUs = Math.max(0, cursor - TOMBSTONES);
        for (DefinitionChangeLog.Entry entry : destinations.shards().changes().after(timeUs)) {
            if (page.isFull()) {
                page.continueAfter(TOMBSTONES + timeUs);
                return;
            }
            page.add(ShardDefinitionRow.ofChange(entry.key(), entry.change(), entry.timeMs()));
            timeUs = entry.timeUs();
        }
    }

    /**
     * Returns true, because a restored shard copies the reported definitions, and a crash of this shard must not undo
     * them.
     */
    @Override
    public boolean awaitsDurability() {
        return true;
    }

    private void addDefinition(ReportPageBuilder<ShardDefinitionRow> page, int number) {
        MessageQueue queue = destinations.queueByNumber(number);
        Topic topic = destinations.topicByNumber(number);
        if (queue != null && queue.fullName().isTopic()) {
            QueueName name = queue.fullName();
            page.add(rowOf(destinations.subscription(new SubscriptionKey(name.clientId(), name.subscription())))
                    .withUseStamp(destinations.shards().changes().useStampOf(queue)));
        } else if (queue != null || topic != null) {
            DefinitionKey key = DefinitionKey.ofDestination(queue != null ? queue.name() : topic.name(), queue != null);
            Map<String, String> properties =
                    destinations.properties(key.name(), queue == null).values();
            properties.forEach((property, value) -> page.add(ShardDefinitionRow.ofDestination(key, property, value)));
            if (properties.isEmpty() && destinations.origin(number) == DestinationOrigin.DECLARED) {
                page.add(ShardDefinitionRow.ofDestination(key, "", ""));
            }
        }
    }

    private void addRestrictedPart(ReportPageBuilder<ShardDefinitionRow> page, int number) {
        MessageQueue queue = destinations.queueByNumber(number);
        Topic topic = destinations.topicByNumber(number);
        boolean isQueue = queue != null && !queue.fullName().isTopic();
        ShardMembership shards = destinations.shards();
        if (shards.map() == null || !isQueue && (topic == null || topic.isPattern())) {
            return;
        }
        String name = isQueue ? queue.name() : topic.name();
        ShardRule rule = shards.map().ruleFor(name, isQueue);
        PermissionScope scope = isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name);
        // Except on the home shard, a consumer gets a part without the permission. An unused one must not spread.
        boolean isEstablished = rule.home() == shards.shard()
                || isQueue && queue.messageCount() > 0
                || destinations.sendDestinations().hasJournaled(name, isQueue)
                || destinations.origin(number) == DestinationOrigin.DECLARED
                || !destinations.creators().of(number).equals(DestinationCreators.NONE);
        if (rule.isPartitioned()
                && rule.hasSlotsOn(shards.shard())
                && isEstablished
                && !access.users().mayAllUsersCreate(scope)) {
            page.add(ShardDefinitionRow.ofDestination(DefinitionKey.ofDestination(name, isQueue), "", ""));
        }
    }

    private static ShardDefinitionRow rowOf(DurableSubscription subscription) {
        return ShardDefinitionRow.ofSubscription(
                subscription.key().onAllShards(),
                subscription.topic().name(),
                SelectorTextParser.text(subscription.definition().selector()),
                subscription.definition().isShared(),
                subscription.definition().isNoLocal());
    }

    /**
     * Hashes the subscriptions and properties of the destinations that have slots on several shards, in any order. Only
     * a client that routes can change those, so all shards must agree on them.
     */
    static int hash(DestinationRegistry destinations) {
        ShardMap map = destinations.shards().map();
        int sum = 0;
        for (DurableSubscription subscription : destinations.subscriptions()) {
            if (map.isOnSeveralShards(subscription.topic().name(), false)) {
                sum += mix(rowOf(subscription).hashedText());
            }
        }
        for (MessageQueue queue : destinations.queues()) {
            sum += hashProperties(destinations, queue.name(), true);
        }
        for (Topic topic : destinations.topics()) {
            sum += hashProperties(destinations, topic.name(), false);
        }
        return sum;
    }

    private static int hashProperties(DestinationRegistry destinations, String name, boolean isQueue) {
        Map<String, String> properties = destinations.properties(name, !isQueue).values();
        return ShardDefinitionRow.mustMatch(properties)
                        && destinations.shards().map().isOnSeveralShards(name, isQueue)
                ? mix(isQueue + " " + name + " " + properties)
                : 0;
    }

    /**
     * Hashes a definition so that the hashes can be summed. A string's own hash is linear, so two small differences
     * would often cancel out.
     */
    private static int mix(String text) {
        return Long.hashCode(text.hashCode() * 0x9E3779B97F4A7C15L);
    }
}
