package io.epona.perf.idiom;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Locale;

/** A call sequence that ordinary applications and frameworks make, or the use of a single feature of JMS. */
public enum Idiom {
    SEND(SendIdioms::send),
    SESSION_PER_SEND(SendIdioms::sessionPerSend),
    CONNECTION_PER_SEND(SendIdioms::connectionPerSend),
    REPLY_TEMPORARY_QUEUE(ReplyIdioms::toTemporaryQueue),
    REPLY_BY_SELECTOR(clients -> ReplyIdioms.bySelector(clients, 0)),
    REPLY_BY_SELECTOR_STALE(
            clients -> ReplyIdioms.bySelector(clients, clients.sizes().staleReplies())),
    RECEIVE_AUTO(clients -> ReceiveIdioms.drain(clients, Session.AUTO_ACKNOWLEDGE)),
    RECEIVE_CLIENT_ACK(clients -> ReceiveIdioms.drain(clients, Session.CLIENT_ACKNOWLEDGE)),
    RECEIVE_COMMIT(clients -> ReceiveIdioms.drain(clients, Session.SESSION_TRANSACTED)),
    CONSUMER_PER_MESSAGE(ForwardIdioms::consumerPerMessage),
    FORWARD_COMMIT(clients -> ForwardIdioms.commitEach(clients, 1, false)),
    FORWARD_COMMIT_16(clients -> ForwardIdioms.commitEach(clients, 16, false)),
    FORWARD_XA(clients -> ForwardIdioms.commitEach(clients, 1, true)),
    FORWARD_XA_16(clients -> ForwardIdioms.commitEach(clients, 16, true)),
    ROLLBACK_EVERY_TENTH(ForwardIdioms::rollBackEveryTenth),
    TOPIC_SELECTORS(clients -> ReceiveIdioms.selectors(clients, true)),
    QUEUE_SELECTORS(clients -> ReceiveIdioms.selectors(clients, false)),
    TEN_WORKERS_JOIN_BACKLOG(ReceiveIdioms::workersJoin),
    // The features begin here.
    LISTENER_POOL(ReceiveIdioms::listenerPool),
    STREAM_PERSISTENT(clients -> ReceiveIdioms.stream(clients, 1, true)),
    STREAM_NON_PERSISTENT(clients -> ReceiveIdioms.stream(clients, 1, false)),
    FAN_OUT_20(clients -> ReceiveIdioms.stream(clients, 20, false)),
    TEXT_1K(clients -> BatchIdioms.transfer(clients, 500, MessageShape.text("x", 1024))),
    TEXT_100K(clients -> BatchIdioms.transfer(clients, 20, MessageShape.text("x", 100_000))),
    TEXT_100K_UNICODE(clients -> BatchIdioms.transfer(clients, 20, MessageShape.text("馬と🐎 ab", 8_000))),
    BYTES_1M(clients -> BatchIdioms.transfer(clients, 4, MessageShape.bytes(1 << 20))),
    BYTES_10M(clients -> BatchIdioms.transfer(clients, 1, MessageShape.bytes(10 << 20))),
    MAP_10(clients -> BatchIdioms.transfer(clients, 500, MessageShape.map(10))),
    MAP_2000(clients -> BatchIdioms.transfer(clients, 20, MessageShape.map(2_000))),
    STREAM_MESSAGE_10(clients -> BatchIdioms.transfer(clients, 500, MessageShape.stream(10))),
    STREAM_MESSAGE_2000(clients -> BatchIdioms.transfer(clients, 20, MessageShape.stream(2_000))),
    OBJECT_10(clients -> BatchIdioms.transfer(clients, 500, MessageShape.object(10))),
    OBJECT_2000(clients -> BatchIdioms.transfer(clients, 20, MessageShape.object(2_000))),
    PROPERTIES_10(clients -> BatchIdioms.transfer(clients, 100, MessageShape.properties(10))),
    PROPERTIES_200(clients -> BatchIdioms.transfer(clients, 100, MessageShape.properties(200))),
    PRIORITIES(clients -> BatchIdioms.transfer(clients, 500, MessageShape.prioritized())),
    TIME_TO_LIVE(clients -> BatchIdioms.transfer(clients, 500, MessageShape.expiring())),
    GROUPS(clients -> BatchIdioms.transfer(clients, 500, MessageShape.grouped())),
    DELIVERY_DELAY(clients -> BatchIdioms.transfer(clients, clients.sizes().backlog(), MessageShape.delayed())),
    LONG_TRANSACTION(
            clients -> BatchIdioms.transfer(clients, clients.sizes().deepBacklog(), MessageShape.text("x", 1024))),
    MANY_QUEUES(BatchIdioms::manyQueues),
    DURABLE_OFFLINE_1(clients -> BatchIdioms.offlineSubscriptions(clients, 1)),
    DURABLE_OFFLINE_20(clients -> BatchIdioms.offlineSubscriptions(clients, 20)),
    LONG_ROLLBACK(BacklogIdioms::rollBack),
    BROWSE(clients -> BacklogIdioms.browse(clients, 100, false)),
    BROWSE_SELECTOR(clients -> BacklogIdioms.browse(clients, 100, true)),
    BROWSE_DEEP(clients -> BacklogIdioms.browse(clients, clients.sizes().deepBacklog(), false)),
    BROWSE_DEEP_SELECTOR(
            clients -> BacklogIdioms.browse(clients, clients.sizes().deepBacklog(), true)),
    PICK_FROM_BACKLOG(BacklogIdioms::pick),
    EMPTY_POLL(BacklogIdioms::emptyPoll),
    TEMPORARY_QUEUE(LifecycleIdioms::temporaryQueue),
    SUBSCRIBE(LifecycleIdioms::subscribe),
    CONNECT(LifecycleIdioms::connect);

    private final SetUp setUp;

    private interface SetUp {
        IdiomLoad open(IdiomClients clients) throws JMSException, ProviderException;
    }

    Idiom(SetUp setUp) {
        this.setUp = setUp;
    }

    /** The name on the command line and in results. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The name that selects this idiom together with others of its kind. */
    String group() {
        return compareTo(LISTENER_POOL) < 0 ? "applications" : "features";
    }

    /** Creates the idiom's destinations, backlog and long-lived sessions. */
    IdiomLoad open(IdiomClients clients) throws JMSException, ProviderException {
        return setUp.open(clients);
    }
}
