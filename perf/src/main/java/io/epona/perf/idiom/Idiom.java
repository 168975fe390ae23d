package io.epona.perf.idiom;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Locale;

/** A call sequence that ordinary applications and frameworks make. */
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
    LISTENER_POOL(ReceiveIdioms::listenerPool);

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

    /** Creates the idiom's destinations, backlog and long-lived sessions. */
    IdiomLoad open(IdiomClients clients) throws JMSException, ProviderException {
        return setUp.open(clients);
    }
}
