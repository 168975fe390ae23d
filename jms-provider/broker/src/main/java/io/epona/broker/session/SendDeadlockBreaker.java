package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.protocol.transport.GatewayClient;
import java.util.List;

/**
 * Lets a blocked send into a full queue from which its own connection consumes, if the acknowledgements that would make
 * room {@linkplain GatewayClient#acknowledgesAfterSends wait for that send}. Each unacknowledged delivery makes room
 * for one message. The send waits for a moment first, so that a queue that drains anyway keeps its limit, and its
 * producers their turns. Event loop only.
 */
final class SendDeadlockBreaker {
    private static final long CHECK_MS = 50;

    private final BrokerEventLoop loop;
    private final BrokerConnection connection;
    private final BlockedSendQueue blocked;
    /** The full queue that the first blocked send waits for; null if no delivery can make room for it. */
    private MessageQueue awaited;

    private boolean isCheckScheduled;
    private boolean isRetrying;

    SendDeadlockBreaker(BrokerEventLoop loop, BrokerConnection connection, BlockedSendQueue blocked) {
        this.loop = loop;
        this.connection = connection;
        this.blocked = blocked;
    }

    /** Whether a send may pass this closed gate. If not, it may be retried later. */
    boolean tryPass(DestinationSendGate gate, List<SendDestination> targets) {
        // With several queues, the others would grow without limit.
        boolean isApplicable =
                GatewayClient.acknowledgesAfterSends(connection.socket().protocol())
                        && !gate.isPaused()
                        && !gate.mayReject()
                        && targets.size() == 1
                        && targets.getFirst().queues().size() == 1;
        awaited = isApplicable ? gate.fullQueue() : null;
        BrokerConsumer holder = isRetrying ? findHolder() : null;
        if (holder != null) {
            holder.replaceDelivery();
        } else {
            scheduleCheck();
        }
        return holder != null;
    }

    private BrokerConsumer findHolder() {
        return connection.consumers().all().stream()
                .filter(consumer -> consumer.queue() == awaited && consumer.hasUnreplacedDelivery())
                .findFirst()
                .orElse(null);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled
                && awaited != null
                && connection.consumers().all().stream().anyMatch(consumer -> consumer.queue() == awaited)) {
            isCheckScheduled = true;
            loop.schedule(CHECK_MS, this::check);
        }
    }

    private void check() {
        isCheckScheduled = false;
        if (blocked.isEmpty()) {
            awaited = null;
        } else if (findHolder() == null) {
            scheduleCheck();
        } else {
            isRetrying = true;
            blocked.retry();
            isRetrying = false;
        }
    }
}
