package io.epona.jms.admin;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.Administration;
import io.epona.jms.link.Administration.Selection;
import io.epona.jms.link.ClientLink;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.Way;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Beginning;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Administers a broker: lists, creates and deletes queues and topics, removes messages and moves them. A broker that has
 * users wants one with the role {@code admin} or with rights to administer. What a method reports as done is durable.
 *
 * <p>Any thread. Methods block until the broker has answered, over a lost connection, too; if an answer was lost with a
 * connection, some of the messages handled may not be counted, and a limit may be exceeded by a thousand at most.
 */
public final class EponaAdmin implements AutoCloseable {
    /** As many as are wanted: all. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    private static final int PAGE_ROWS = 500;

    private final ClientLink link;
    private final Administration administration;

    private EponaAdmin(ClientLink link, ClientSession session) {
        this.link = link;
        this.administration = session.administration();
    }

    /** Connects without a user. */
    public static EponaAdmin connect(String uri) throws JMSException {
        return connect(uri, null, null);
    }

    /**
     * Connects as a user.
     *
     * @param uri as for connection factories
     * @throws IllegalArgumentException with code {@code EPONA-1014}, saying what is wrong with the URI
     * @throws jakarta.jms.JMSSecurityException if the user does not exist or the password is wrong
     */
    public static EponaAdmin connect(String uri, String userName, String password) throws JMSException {
        ClientLink link = ClientLink.connect(new Way(parse(uri), Credentials.of(userName, password)), failure -> {
            // Whoever calls next hears of it.
        });
        boolean isOpen = false;
        try {
            link.introduce("");
            EponaAdmin admin = new EponaAdmin(link, link.openSession(false));
            isOpen = true;
            return admin;
        } finally {
            if (!isOpen) {
                link.close();
            }
        }
    }

    private static EponaUri parse(String uri) {
        try {
            return EponaUri.parse(uri);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(ErrorCode.INVALID_URI.label() + " " + e.getMessage(), e);
        }
    }

    /**
     * Shows all queues and topics in the order of their names, queues first; they are fetched page by page.
     *
     * @param pattern of names, with {@code *} for a word and {@code #} for any number of words; empty for all
     */
    public void forEachDestination(String pattern, Consumer<DestinationInfo> consumer) throws JMSException {
        AdminPaging.pages(
                after -> administration.listDestinations(DestinationKind.NONE, after, PAGE_ROWS, pattern),
                row -> consumer.accept(info(row)));
    }

    /** All queues and topics whose names fit a pattern, as {@link #forEachDestination} shows them. */
    public List<DestinationInfo> destinations(String pattern) throws JMSException {
        List<DestinationInfo> infos = new ArrayList<>();
        forEachDestination(pattern, infos::add);
        return infos;
    }

    /**
     * Shows what the broker tells of itself, in rows with values by name: numbers, text, true and false. The manual's page on
     * monitoring has the reports and what they say. A broker with users wants the role {@code admin} or {@code monitor}.
     *
     * @param report {@code status}, {@code destinations} and so on
     * @param about what it is to tell of, empty for everything
     * @throws JMSException with code {@code EPONA-5001} if the broker does not have such a report
     */
    public void forEachRow(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        requireVersion(Protocol.REPORT_VERSION);
        Administration.ReportPage page = administration.inspect(report, about, 0, PAGE_ROWS);
        page.rows().forEach(consumer);
        while (!page.isComplete()) {
            page = administration.inspect(report, about, page.next(), PAGE_ROWS);
            page.rows().forEach(consumer);
        }
    }

    private void requireVersion(int version) throws JMSException {
        if (link.protocolVersion() < version) {
            throw JmsErrors.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old for that: protocolVersion=" + link.protocolVersion() + " wanted=" + version);
        }
    }

    /**
     * Closes a connection of a client for good: what it has not acknowledged goes to others, and its application hears of it as
     * a failure with code {@code EPONA-1017}.
     *
     * @param connection as the reports {@code connections} and {@code consumers} name it
     * @throws JMSException with code {@code EPONA-5002} if there is no such connection
     */
    public void closeConnection(String connection) throws JMSException {
        requireVersion(Protocol.REPORT_VERSION);
        administration.closeConnection(connection);
    }

    /** The queue of this name, null if there is none. */
    public DestinationInfo queue(String name) throws JMSException {
        return find(DestinationKind.QUEUE, name);
    }

    /** The topic of this name, null if there is none. */
    public DestinationInfo topic(String name) throws JMSException {
        return find(DestinationKind.TOPIC, name);
    }

    /** Names that are also patterns fit more than themselves, so it is looked for among those. */
    private DestinationInfo find(DestinationKind kind, String name) throws JMSException {
        List<DestinationInfo> found = new ArrayList<>();
        AdminPaging.pages(after -> administration.listDestinations(kind, after, PAGE_ROWS, name), row -> {
            if (row.name().equals(name)) {
                found.add(info(row));
            }
        });
        return found.isEmpty() ? null : found.get(0);
    }

    private static DestinationInfo info(Administration.Row row) {
        Administration.Counts counts = row.counts();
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
        Function<Administration.Row, SubscriptionInfo> toInfo = row -> new SubscriptionInfo(
                row.clientId(),
                row.name(),
                row.counts().messages(),
                row.counts().inFlight(),
                row.counts().bytes(),
                row.counts().consumers());
        AdminPaging.pages(after -> administration.listSubscriptions(topic, after, PAGE_ROWS), row -> infos.add(toInfo.apply(row)));
        return infos;
    }

    /**
     * Has the broker read its users and their rights again, as it does by itself a moment after their files have changed. On
     * return they are in force.
     *
     * @throws JMSException with code {@code EPONA-5003} if a file has a mistake, which the text describes; then everything stays
     *     as it was
     */
    public void reload() throws JMSException {
        if (link.protocolVersion() < Protocol.RELOAD_VERSION) {
            throw JmsErrors.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old, start it again instead: protocolVersion=" + link.protocolVersion());
        }
        administration.reload();
    }

    /**
     * Has the leader of a cluster step down. Returns before the next one is elected; does nothing if the term has ended.
     *
     * @param term the leader's, from the report {@code cluster}
     * @throws JMSException with code {@code EPONA-5003} if the other nodes are no quorum, or the broker is not clustered
     */
    public void stepDown(long term) throws JMSException {
        requireVersion(Protocol.STEP_DOWN_VERSION);
        administration.stepDown(term);
    }

    /** Creates a queue; one that exists stays as it is. */
    public void createQueue(String name) throws JMSException {
        administration.create(DestinationKind.QUEUE, name);
    }

    /** Creates a topic; one that exists stays as it is. */
    public void createTopic(String name) throws JMSException {
        administration.create(DestinationKind.TOPIC, name);
    }

    /**
     * Gives a queue properties that count more than the broker's settings for its name. What is not named stays as it is.
     *
     * @param isToBeCreated whether to create the queue if there is none
     * @param changes values by key, as in the broker's configuration: {@code maxDeliveries} and so on; null takes the key
     *     back, so that the settings hold again
     * @throws JMSException with code {@code EPONA-2010} if a key or value is not allowed; then nothing is changed
     * @throws jakarta.jms.InvalidDestinationException if there is no such queue, nor is one to be created
     */
    public void setQueueProperties(String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        administration.setProperties(DestinationKind.QUEUE, name, isToBeCreated, new HashMap<>(changes));
    }

    /** Likewise for a topic; its subscriptions have its properties. */
    public void setTopicProperties(String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        administration.setProperties(DestinationKind.TOPIC, name, isToBeCreated, new HashMap<>(changes));
    }

    /**
     * Pauses a queue. Who sends to it waits until it is resumed or the send's time is up, and then gets an exception with the
     * reason; who receives gets nothing. What consumers have already can be acknowledged and committed. A second call takes the
     * place of the first.
     *
     * @param reason shown to senders and administrators; may be empty
     * @throws jakarta.jms.InvalidDestinationException if there is no such queue
     */
    public void pauseQueue(String name, Paused who, String reason) throws JMSException {
        setQueueProperties(name, false, pause(who.label(), reason));
    }

    /** Likewise for a topic and its subscriptions; those to patterns go on. */
    public void pauseTopic(String name, Paused who, String reason) throws JMSException {
        setTopicProperties(name, false, pause(who.label(), reason));
    }

    /** Ends a pause, for everybody. */
    public void resumeQueue(String name) throws JMSException {
        setQueueProperties(name, false, pause(null, null));
    }

    /** Likewise. */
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
     * @param isForced whether also if it is in use: then its messages are dropped, those in flight included, and its consumers
     *     connect again, to a new queue if the broker creates one on first use
     * @return how many messages were dropped
     * @throws JMSException with code {@code EPONA-2007} if there is none, {@code EPONA-2005} if it is in use
     */
    public long deleteQueue(String name, boolean isForced) throws JMSException {
        // What is long is emptied step by step, so that the broker need not stop for it.
        long purged = isForced
                ? purge(selection(name, ""), true, NO_LIMIT, count -> {}).count()
                : 0;
        return purged + administration.delete(DestinationKind.QUEUE, name, isForced);
    }

    /**
     * Deletes a topic.
     *
     * @param isForced whether also if it has subscriptions, durable ones included, which are deleted with their messages
     * @return how many messages were dropped, in all subscriptions together
     * @throws JMSException with code {@code EPONA-2007} if there is none, {@code EPONA-2005} if it is in use
     */
    public long deleteTopic(String name, boolean isForced) throws JMSException {
        return administration.delete(DestinationKind.TOPIC, name, isForced);
    }

    /**
     * Removes messages of a queue that are there now and not in flight, those whose delivery is delayed included. Those that
     * have expired are left to the broker.
     *
     * @param selector which ones; empty for all
     * @param limit of messages
     * @param progress is told now and then how many were removed so far
     * @return how many were removed, and how many were left because they are in flight
     */
    public MessagesHandled purge(String queue, String selector, long limit, LongConsumer progress) throws JMSException {
        return purge(selection(queue, selector), false, limit, progress);
    }

    private MessagesHandled purge(Selection selection, boolean isForced, long limit, LongConsumer progress)
            throws JMSException {
        return AdminPaging.handle((place, count) -> administration.purge(selection, place, count, isForced), limit, progress);
    }

    /**
     * Moves messages of a queue that are there now and not in flight to the end of another. They keep all that they were sent
     * with but their destination, a delay included, and count as not delivered before. Those that have expired are left to the
     * broker.
     *
     * @param selector which ones; empty for all
     * @param limit of messages
     * @param progress is told now and then how many were moved so far
     * @return how many were moved, and how many were left because they are in flight
     */
    public MessagesHandled move(String queue, String target, String selector, long limit, LongConsumer progress)
            throws JMSException {
        Selection selection = selection(queue, selector);
        Objects.requireNonNull(target, "target");
        return AdminPaging.handle((place, count) -> administration.move(selection, target, place, count), limit, progress);
    }

    private static Selection selection(String queue, String selector) {
        return new Selection(Objects.requireNonNull(queue, "queue"), Objects.requireNonNull(selector, "selector"));
    }

    /**
     * Has messages of the past come again, whether they were consumed or not, as {@link #continueReplay} does.
     *
     * @param progress is told now and then how many have come so far
     * @return how many came
     * @throws JMSException with code {@code EPONA-5003} if the times are not in the past, or the messages are not kept any more
     */
    public long replay(Replay replay, LongConsumer progress) throws JMSException {
        return continueReplay(replay, beginReplay(replay), progress);
    }

    /**
     * Begins a replay without doing any of it.
     *
     * @return its number, by which {@link #continueReplay} does it
     * @throws JMSException as {@link #replay}
     */
    public long beginReplay(Replay replay) throws JMSException {
        return namedReplay("", replay).begin().number();
    }

    /**
     * Does what is left of a replay. Each message comes once, whoever began it and however that ended: the broker knows how far
     * it is, for an hour after it was left alone, or as long as it is set to remember outcomes of transactions.
     *
     * @param replay as it was begun; the times do not matter any more
     * @param number of the replay
     * @param progress is told now and then how many have come since this call
     * @return how many came
     */
    public long continueReplay(Replay replay, long number, LongConsumer progress) throws JMSException {
        return namedReplay("", replay).finish(number, progress);
    }

    /**
     * A replay that a program which was ended finds again, without having kept its number.
     *
     * @param name tells it from others with the same source, selector and target; empty for one that is not to be found again
     */
    public NamedReplay namedReplay(String name, Replay replay) throws JMSException {
        requireVersion(Protocol.REPLAY_VERSION);
        Objects.requireNonNull(name, "name");
        return new NamedReplay(
                administration, link.protocolVersion() < Protocol.REPLAY_NAME_VERSION ? "" : name, replay);
    }

    /**
     * Moves a durable subscription, which has no consumers, to a point in its topic's history. Backwards, consumed messages come
     * again and none is removed; forwards, those before the point are. Returns when that is done, or has taken five seconds.
     *
     * @param clientId of the subscription; empty if there is only one of its name
     * @param point {@code start}, {@code end}, a time such as {@code 2026-12-19T10:00:00Z}, an age such as {@code -2h}, or the
     *     id of a message
     * @throws JMSException with code {@code EPONA-5003} if it cannot begin there, {@code EPONA-3001} if it is in use, {@code
     *     EPONA-3002} if there is none
     */
    public void seek(String clientId, String subscription, String point) throws JMSException {
        requireVersion(Protocol.BEGINNING_VERSION);
        administration.seek(clientId, subscription, Beginning.parse(point));
    }

    /** The messages of a queue that wait for their time, to be listed, moved in time, or removed. */
    public DelayedMessages delayed(String queue) throws JMSException {
        requireVersion(Protocol.BEGINNING_VERSION);
        return new DelayedMessages(this, administration, queue);
    }

    /**
     * Has the broker send a message whenever it is due. The report {@code schedules} has them all.
     *
     * @throws JMSException with code {@code EPONA-5003} if the line is not understood or never comes due, or there is one of this
     *     name
     */
    public void createSchedule(Schedule schedule) throws JMSException {
        requireVersion(Protocol.BEGINNING_VERSION);
        EponaDestination destination;
        try {
            destination = EponaDestination.parse(schedule.destination());
        } catch (IllegalArgumentException e) {
            throw JmsErrors.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
        administration.createSchedule(
                destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC,
                destination.name(),
                new Administration.Appointment(
                        schedule.name(), schedule.cron(), schedule.zone().getId()),
                schedule.body(),
                schedule.properties());
    }

    /** @throws JMSException with code {@code EPONA-5003} if there is none of this name */
    public void deleteSchedule(String name) throws JMSException {
        requireVersion(Protocol.BEGINNING_VERSION);
        administration.deleteSchedule(name);
    }

    /** Ends the connection. */
    @Override
    public void close() {
        link.close();
    }
}
