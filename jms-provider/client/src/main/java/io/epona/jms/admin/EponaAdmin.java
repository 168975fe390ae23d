package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.ScheduleRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Administers a broker: lists, creates and deletes queues and topics, and purges, moves and replays messages. If the
 * broker requires authentication, the user needs the role {@code admin} or administrative permissions. A change is
 * durable when its method returns.
 *
 * <p>With shards, it acts on all of them and adds up their figures. It fails with code {@code EPONA-1020} while one is
 * unreachable, unless {@linkplain #allowPartialResults partial results} are allowed.
 *
 * <p>Thread-safe. Methods block until the broker responds, through a reconnect too. If a response is lost with a
 * connection, some processed messages may not be counted, and a limit may be exceeded by up to a thousand.
 */
public final class EponaAdmin implements AutoCloseable {
    /** The limit that selects all matching messages. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    private final ShardFanOut shards;
    private final MergedListings listings;
    private final BulkOperations bulk;

    EponaAdmin(ShardFanOut shards) {
        this.shards = shards;
        this.listings = new MergedListings(shards);
        this.bulk = new BulkOperations(shards);
    }

    /** Connects anonymously. */
    public static EponaAdmin connect(String uri) throws JMSException {
        return connect(uri, null, null);
    }

    /**
     * Connects as a user.
     *
     * @param uri a connection URI, as for connection factories
     * @throws IllegalArgumentException with code {@code EPONA-1014} if the URI is invalid
     * @throws jakarta.jms.JMSSecurityException if the user does not exist or the password is wrong
     */
    public static EponaAdmin connect(String uri, String userName, String password) throws JMSException {
        return new EponaAdmin(ShardFanOut.connect(uri, Credentials.of(userName, password)));
    }

    /** For tests, which send single requests. */
    ShardFanOut fanOut() {
        return shards;
    }

    /** Gives access to the shards, to add and drain them and to move destinations between them. */
    public Shards shards() {
        return new Shards(shards, false);
    }

    /**
     * Lets listings and reports leave out unreachable shards. Changes still need all.
     *
     * @param listener receives the numbers of the shards that are left out, before each such result
     */
    public void allowPartialResults(Consumer<List<Integer>> listener) {
        shards.allowPartialResults(listener);
    }

    /**
     * Passes each queue and then each topic to the consumer, in name order. They are fetched page by page.
     *
     * @param pattern a name pattern, with {@code *} for one word and {@code #} for any number of words; empty for all
     */
    public void forEachDestination(String pattern, Consumer<DestinationInfo> consumer) throws JMSException {
        listings.list(DestinationRequests.list(DestinationKind.NONE, pattern), row -> consumer.accept(info(row)));
    }

    /** Returns all queues and topics that match a pattern, in the order of {@link #forEachDestination}. */
    public List<DestinationInfo> destinations(String pattern) throws JMSException {
        List<DestinationInfo> infos = new ArrayList<>();
        forEachDestination(pattern, infos::add);
        return infos;
    }

    /**
     * Passes each row of a broker report to the consumer. A row maps column names to numbers, strings and booleans. The
     * manual's monitoring page describes the reports. If the broker requires authentication, the user needs the role
     * {@code admin} or {@code monitor}.
     *
     * @param report {@code status}, {@code destinations} and so on
     * @param about the subject to which the report is restricted, empty for everything
     * @throws JMSException with code {@code EPONA-5001} if there is no such report
     */
    public void forEachRow(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        listings.report(report, about, consumer);
    }

    /**
     * Closes a client's connection permanently. Its unacknowledged messages are requeued, and its application gets a
     * failure with code {@code EPONA-1017}.
     *
     * @param connection its id in the reports {@code connections} and {@code consumers}
     * @throws JMSException with code {@code EPONA-5002} if there is no such connection
     */
    public void closeConnection(String connection) throws JMSException {
        shards.call(BrokerRequests.closeConnection(connection));
    }

    /** The queue of this name, null if there is none. */
    public DestinationInfo queue(String name) throws JMSException {
        return find(DestinationKind.QUEUE, name);
    }

    /** The topic of this name, null if there is none. */
    public DestinationInfo topic(String name) throws JMSException {
        return find(DestinationKind.TOPIC, name);
    }

    private DestinationInfo find(DestinationKind kind, String name) throws JMSException {
        List<DestinationInfo> found = new ArrayList<>();
        listings.list(DestinationRequests.find(kind, name), row -> {
            if (row.name().equals(name)) {
                found.add(info(row));
            }
        });
        return found.isEmpty() ? null : found.get(0);
    }

    private static DestinationInfo info(AdminRequestSender.ListingRow row) {
        AdminRequestSender.DestinationCounts counts = row.counts();
        return new DestinationInfo(
                row.kind() == DestinationKind.QUEUE,
                row.name(),
                counts.messages(),
                counts.inFlight(),
                counts.delayed(),
                counts.bytes(),
                counts.consumers(),
                counts.subscriptions(),
                row.properties());
    }

    /**
     * The durable subscriptions of a topic, in the order of client id and name.
     *
     * @throws jakarta.jms.InvalidDestinationException if there is no such topic
     */
    public List<SubscriptionInfo> subscriptions(String topic) throws JMSException {
        List<SubscriptionInfo> infos = new ArrayList<>();
        listings.list(
                SubscriptionRequests.list(topic),
                row -> infos.add(new SubscriptionInfo(
                        row.clientId(),
                        row.name(),
                        row.counts().messages(),
                        row.counts().inFlight(),
                        row.counts().bytes(),
                        row.counts().consumers())));
        return infos;
    }

    /** Gives access to the durable subscriptions of all topics, to list, browse, purge or delete them. */
    public DurableSubscriptions durableSubscriptions() {
        return new DurableSubscriptions(shards, listings);
    }

    /**
     * Reloads the broker's users and permissions, which it also does by itself shortly after their files change. They
     * are in effect on return.
     *
     * @throws JMSException with code {@code EPONA-5003} if a file is invalid; then nothing changes
     */
    public void reload() throws JMSException {
        shards.call(BrokerRequests.reload());
    }

    /**
     * Makes the leader of a cluster step down. Returns before the next one is elected; does nothing if the term has
     * ended.
     *
     * @param term the leader's term, from the report {@code cluster}
     * @throws JMSException with code {@code EPONA-5003} if the other nodes do not form a quorum, or the broker is not
     *     clustered
     */
    public void stepDown(long term) throws JMSException {
        shards.call(BrokerRequests.stepDown(term));
    }

    /**
     * Asks the leader of a cluster to replace one member, or to add or remove the last ones. Repeat it until the report
     * {@code membership} has a later version: a failover before that loses the request.
     *
     * @param version from that report; the call does nothing if the version has ended
     * @param target the new {@code cluster.members}, or an empty string to cancel the change that is under way
     * @throws JMSException with code {@code EPONA-5003} if the change is invalid or unsafe, or the broker is not
     *     clustered
     */
    public void changeMembers(long version, String target) throws JMSException {
        shards.call(BrokerRequests.changeMembers(version, target));
    }

    /** Creates a queue, unless it exists. */
    public void createQueue(String name) throws JMSException {
        shards.call(DestinationRequests.create(DestinationKind.QUEUE, name));
    }

    /** Creates a topic, unless it exists. */
    public void createTopic(String name) throws JMSException {
        shards.call(DestinationRequests.create(DestinationKind.TOPIC, name));
    }

    /**
     * Sets properties of a queue, which override the broker's settings for its name. Other properties are unchanged.
     *
     * @param isToBeCreated whether to create the queue if it does not exist
     * @param changes values by key, as in the broker's configuration: {@code maxDeliveries} and so on; a null value
     *     removes the override
     * @throws JMSException with code {@code EPONA-2010} if a key or value is invalid; then nothing changes
     * @throws jakarta.jms.InvalidDestinationException if the queue does not exist and is not to be created
     */
    public void setQueueProperties(String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        setProperties(DestinationKind.QUEUE, name, isToBeCreated, changes);
    }

    /** Like {@link #setQueueProperties}, for a topic. Its subscriptions inherit the properties. */
    public void setTopicProperties(String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        setProperties(DestinationKind.TOPIC, name, isToBeCreated, changes);
    }

    private void setProperties(DestinationKind kind, String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        PropertyChangeCheck.check(name, kind == DestinationKind.TOPIC, changes);
        AdminRequest<Void> request = DestinationRequests.setProperties(kind, name, isToBeCreated, changes);
        List<AdminSession> remaining = new ArrayList<>(shards.select(request.routing()));
        remaining.removeAll(ShardFanOut.wherePresent(remaining, request.routing(), shard -> {
            shard.call(request);
            return shard;
        }));
        // It exists on another shard, and its messages may come here later.
        for (AdminSession shard : remaining) {
            shard.call(DestinationRequests.setProperties(kind, name, true, changes));
        }
    }

    /**
     * Pauses a queue. Sends block until it is resumed, or time out with an exception that gives the reason; consumers
     * receive nothing. Messages already delivered can still be acknowledged and committed. A second call replaces the
     * first.
     *
     * @param reason shown to senders and administrators; may be empty
     * @throws jakarta.jms.InvalidDestinationException if there is no such queue
     */
    public void pauseQueue(String name, Paused who, String reason) throws JMSException {
        setQueueProperties(name, false, pause(who.label(), reason));
    }

    /** Like {@link #pauseQueue}, for a topic and its subscriptions. Wildcard subscriptions are not paused. */
    public void pauseTopic(String name, Paused who, String reason) throws JMSException {
        setTopicProperties(name, false, pause(who.label(), reason));
    }

    /** Resumes a paused queue, for senders and receivers. */
    public void resumeQueue(String name) throws JMSException {
        setQueueProperties(name, false, pause(null, null));
    }

    /** Resumes a paused topic, for senders and receivers. */
    public void resumeTopic(String name) throws JMSException {
        setTopicProperties(name, false, pause(null, null));
    }

    private static Map<String, String> pause(String who, String reason) {
        Map<String, String> changes = new HashMap<>();
        changes.put("paused", who);
        changes.put("pauseReason", reason);
        return changes;
    }

    /**
     * Deletes a queue.
     *
     * @param isForced whether to delete it even if it is in use: its messages are dropped, including those in flight,
     *     and its consumers reconnect, to a new queue if the broker creates one on first use
     * @return the number of messages dropped
     * @throws JMSException with code {@code EPONA-2007} if it does not exist, {@code EPONA-2005} if it is in use
     */
    public long deleteQueue(String name, boolean isForced) throws JMSException {
        // Purge in batches first, so that a long queue does not stall the broker.
        long purged = isForced
                ? bulk.run(MessageRequests.purge(name, "", true), NO_LIMIT, count -> {})
                        .count()
                : 0;
        return purged + delete(DestinationKind.QUEUE, name, isForced);
    }

    /**
     * Deletes a topic.
     *
     * @param isForced whether to delete it even if it has subscriptions, including durable ones, which are deleted with
     *     their messages
     * @return the number of messages dropped from all subscriptions
     * @throws JMSException with code {@code EPONA-2007} if it does not exist, {@code EPONA-2005} if it is in use
     */
    public long deleteTopic(String name, boolean isForced) throws JMSException {
        return delete(DestinationKind.TOPIC, name, isForced);
    }

    private long delete(DestinationKind kind, String name, boolean isForced) throws JMSException {
        // One shard would delete its part before another rejects that.
        DestinationInfo info = isForced || shards.isSingle() ? null : find(kind, name);
        if (info != null && isInUse(info)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.DESTINATION_IN_USE,
                    "destination is in use, force the deletion: name=" + name + " messages=" + info.messages()
                            + " consumers=" + info.consumers() + " subscriptions=" + info.subscriptions());
        }
        SlowChangeCheck check = shards.beginDeletion();
        long count = shards.sum(DestinationRequests.delete(kind, name, isForced));
        check.verifyDeleted("destination=" + name, () -> find(kind, name) != null);
        return count;
    }

    /** The counts of a topic include wildcard subscriptions, which do not prevent its deletion. */
    private boolean isInUse(DestinationInfo info) throws JMSException {
        if (info.isQueue()) {
            return info.messages() + info.consumers() > 0;
        }
        List<ConsumerRow> consumers = new ArrayList<>();
        listings.forEach(ReportType.CONSUMERS, "topic://" + info.name(), consumers::add);
        return !consumers.isEmpty() || !durableSubscriptions().list(info.name()).isEmpty();
    }

    /**
     * Removes messages that are in a queue now, including delayed ones but not those in flight. Expired messages are
     * left to the broker's expiry handling.
     *
     * @param selector a message selector; empty for all
     * @param limit the maximum number of messages
     * @param progress periodically receives the number removed so far
     * @return the number removed, and the number skipped because they are in flight
     * @throws JMSException with code {@code EPONA-4003} if a reconnect has left it unknown whether the limit is reached
     */
    public MessagesHandled purge(String queue, String selector, long limit, LongConsumer progress) throws JMSException {
        return bulk.run(MessageRequests.purge(queue, selector, false), limit, progress);
    }

    /**
     * Counts the messages that {@link #purge} would remove now, including delayed ones, and those that it would skip.
     * Requires the same permission.
     *
     * @param selector a message selector; empty for all
     */
    public MessageCount count(String queue, String selector) throws JMSException {
        return bulk.count(MessageRequests.purge(queue, selector, false));
    }

    /**
     * Like {@link #purge}, but keeps the messages that have arrived since a count.
     *
     * @param lastMessage from the result of {@link #count}
     */
    public MessagesHandled purgeUpTo(String queue, String selector, long limit, long lastMessage) throws JMSException {
        return bulk.purgeUpTo(MessageRequests.purge(queue, selector, false), limit, lastMessage);
    }

    /**
     * Moves messages that are in a queue now, except those in flight, to the end of another. They keep everything they
     * were sent with, including a delivery delay, except their destination; their delivery count is reset. Expired
     * messages are left to the broker's expiry handling.
     *
     * @param selector a message selector; empty for all
     * @param limit the maximum number of messages
     * @param progress periodically receives the number moved so far
     * @return the number moved, and the number skipped because they are in flight
     * @throws jakarta.jms.ResourceAllocationException if the move has stopped because the target's {@code dropOldest}
     *     or {@code deadLetter} limit would evict a message; its text says how many have moved and how many remain
     */
    public MessagesHandled move(String queue, String target, String selector, long limit, LongConsumer progress)
            throws JMSException {
        MessageMove move = new MessageMove(this, queue, limit, progress);
        move.to(MoveTarget.ofQueue(target), selector);
        return move.result();
    }

    MessagesHandled move(String queue, MoveTarget target, String selector, long limit, LongConsumer progress)
            throws JMSException {
        MessageMovePlan plan = new MessageMovePlan(shards, listings, queue, target, selector);
        return bulk.run(ShardRouting.WHERE_PRESENT, plan, limit, progress);
    }

    /**
     * Moves dead letters or expired messages back to the queues and durable subscriptions that they came from, as
     * {@link #move} does. A missing queue is created again. The topic's other subscriptions get nothing. Requires the
     * permissions to browse and administer the queue, and to administer the origins.
     *
     * @param selector a message selector; empty for all
     * @param limit the maximum number of messages, which are taken from one origin after the other
     * @param progress periodically receives the number returned so far
     * @throws JMSException with code {@code EPONA-5003} if a subscription is catching up or seeking
     * @throws jakarta.jms.ResourceAllocationException as {@link #move} does, once the other origins have their messages
     */
    public DeadLettersReturned returnDeadLetters(String queue, String selector, long limit, LongConsumer progress)
            throws JMSException {
        return new DeadLetterReturn(this, queue, selector).run(limit, progress);
    }

    /**
     * Replays retained messages, whether or not they were consumed: {@link #beginReplay} followed by {@link
     * #continueReplay}.
     *
     * @param progress periodically receives the number replayed so far
     * @return the number of messages replayed
     * @throws JMSException with code {@code EPONA-5003} if the time range is not in the past, or the messages are no
     *     longer retained
     * @throws jakarta.jms.ResourceAllocationException as {@link #continueReplay} does
     */
    public long replay(Replay replay, LongConsumer progress) throws JMSException {
        return continueReplay(replay, beginReplay(replay), progress);
    }

    /**
     * Registers a replay without replaying any message yet.
     *
     * @return its number, for {@link #continueReplay}
     * @throws JMSException for the same reasons as {@link #replay}
     */
    public long beginReplay(Replay replay) throws JMSException {
        return namedReplay("", replay).begin().number();
    }

    /**
     * Runs the rest of a replay. Each message is replayed once, no matter which client started the replay or how that
     * ended: the broker remembers the progress of an idle replay for an hour, or as long as it is configured to
     * remember transaction outcomes.
     *
     * @param replay the replay as it was started; its times are ignored
     * @param number the replay's number
     * @param progress periodically receives the number replayed by this call so far
     * @return the number of messages replayed by this call
     * @throws jakarta.jms.ResourceAllocationException with code {@code EPONA-2004} if the target would evict a message
     *     at a {@code dropOldest} or {@code deadLetter} limit. The replay can be continued when the target has room.
     */
    public long continueReplay(Replay replay, long number, LongConsumer progress) throws JMSException {
        return namedReplay("", replay).finish(number, progress);
    }

    /**
     * Returns a replay that a restarted program can resume by name, without having stored its number.
     *
     * @param name distinguishes it from others with the same source, selector and target; empty if it need not be found
     *     again
     */
    public NamedReplay namedReplay(String name, Replay replay) throws JMSException {
        AdminRequest<?> request = MessageRequests.replay(replay, "", QueueCursor.START, false);
        AdminSession shard = shards.select(request.routing()).get(0);
        return new NamedReplay(shard, Objects.requireNonNull(name, "name"), replay);
    }

    /**
     * Moves a durable subscription that has no consumers to a position in its topic's history. Seeking backwards
     * redelivers consumed messages and removes none; seeking forwards removes those before the position. Returns when
     * that is done, or after five seconds.
     *
     * @param clientId the subscription's client id; may be empty if its name is unique
     * @param point {@code start}, {@code end}, a time such as {@code 2026-12-19T10:00:00Z}, an age such as {@code -2h},
     *     or a message id
     * @throws JMSException with code {@code EPONA-5003} if the position is not available, {@code EPONA-3001} if the
     *     subscription is in use, {@code EPONA-3002} if it does not exist
     */
    public void seek(String clientId, String subscription, String point) throws JMSException {
        durableSubscriptions().seek(clientId, subscription, point);
    }

    /** Gives access to the delayed messages of a queue, to list, reschedule or cancel them. */
    public DelayedMessages delayed(String queue) throws JMSException {
        return new DelayedMessages(shards, listings, queue);
    }

    /**
     * Creates a cron schedule on which the broker sends a message. The report {@code schedules} lists them.
     *
     * @throws JMSException with code {@code EPONA-5003} if the cron expression is invalid or never fires, or the name
     *     is taken
     */
    public void createSchedule(Schedule schedule) throws JMSException {
        if (!shards.isSingle()) {
            requireUnusedName(schedule);
        }
        shards.call(ScheduleRequests.create(
                schedule.name(),
                schedule.cron(),
                schedule.zone().getId(),
                schedule.destination(),
                schedule.body(),
                schedule.properties()));
    }

    /** A shard knows only its own schedules. */
    private void requireUnusedName(Schedule schedule) throws JMSException {
        for (AdminSession shard : shards.all()) {
            if (shard.rows(ReportType.SCHEDULES, "").stream()
                    .anyMatch(row -> row.name().equals(schedule.name()))) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE, "schedule exists, delete it first: name=" + schedule.name());
            }
        }
    }

    /**
     * Deletes a schedule.
     *
     * @throws JMSException with code {@code EPONA-5003} if there is no such schedule
     */
    public void deleteSchedule(String name) throws JMSException {
        shards.call(ScheduleRequests.delete(name));
    }

    /** Closes the connection. */
    @Override
    public void close() {
        shards.close();
    }
}
