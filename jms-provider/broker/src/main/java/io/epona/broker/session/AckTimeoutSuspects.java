package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.message.queue.MessageQueue;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which message an acknowledgement timeout counts against, for the clients that do not say what their
 * application has received. Event loop only.
 *
 * <p>A session works in the order of delivery, so only its oldest unsettled delivery can be the cause. But a client
 * library may reconnect while its application still hangs, and prefetch one message after the other. So each client
 * keeps its <em>suspect</em>, and no other message counts until that client settles messages again.
 */
final class AckTimeoutSuspects {
    private static final int MAX_CLIENTS = 1_024;

    /** The protocol whose connection name is the container id, which a client keeps when it reconnects. */
    private static final String AMQP = "amqp";

    private final Map<Client, Suspect> byClient = new LinkedHashMap<>();

    /** @param idHash stands for the id, which may be long */
    private record Client(String user, int idHash) {}

    private record Suspect(int queueNumber, long messageNumber) {
        boolean isIn(MessageQueue queue) {
            return queue.number() == queueNumber;
        }
    }

    /** The consumer that has the session's oldest unsettled delivery. There must be one. */
    static BrokerConsumer firstOf(BrokerSession session) {
        return session.consumers().values().stream()
                .filter(consumer -> consumer.unacknowledgedCount() > 0)
                .min(Comparator.comparingLong(BrokerConsumer::oldestTurn))
                .orElseThrow();
    }

    /**
     * Notes a timeout, and returns how the oldest delivery is requeued.
     *
     * @param first see {@link #firstOf}
     */
    RedeliveryCause onTimeout(BrokerConnection connection, BrokerConsumer first) {
        Client client = clientOf(connection);

        Suspect oldest =
                new Suspect(first.queue().number(), first.queueConsumer().oldestMessageNumber());
        Suspect former = byClient.remove(client);
        Suspect suspect = former == null || first.progress().hasSettled() ? oldest : former;
        if (byClient.size() == MAX_CLIENTS) {
            byClient.remove(byClient.keySet().iterator().next());
        }
        byClient.put(client, suspect);
        // The delay of a stranded message lets a restarted worker get past a second poison message.
        return suspect.equals(oldest) ? RedeliveryCause.SUSPECTED : RedeliveryCause.STRANDED;
    }

    /**
     * Drops a client's suspect once all its consumers of that queue have settled a message. The hung one may be any of
     * them.
     */
    void forgetIfRecovered(BrokerConnection connection) {
        Client client = byClient.isEmpty() || !connection.isGateway() ? null : clientOf(connection);
        Suspect suspect = client == null ? null : byClient.get(client);
        if (suspect != null) {
            List<BrokerConsumer> consumers = connection.consumers().all().stream()
                    .filter(consumer -> !consumer.isLoaded() && suspect.isIn(consumer.queue()))
                    .toList();
            if (!consumers.isEmpty()
                    && consumers.stream().allMatch(each -> each.progress().hasSettled())) {
                byClient.remove(client);
            }
        }
    }

    /** A client without an id is recognized by its host. */
    private static Client clientOf(BrokerConnection connection) {
        String id = connection.protocol().equals(AMQP) ? connection.displayName() : connection.clientId();
        String host = connection.address().substring(0, connection.address().lastIndexOf(':') + 1);
        return new Client(connection.userName(), (id.isEmpty() ? host : id).hashCode());
    }
}
