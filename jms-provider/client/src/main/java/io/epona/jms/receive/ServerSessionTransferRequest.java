package io.epona.jms.receive;

import io.epona.jms.session.RequestsAwaitingResponse;
import java.util.List;

/**
 * A request to move deliveries from a connection consumer to a server session. They belong to the source until the
 * broker responds, so that a resume in between finds them there. Guarded by the lock of the source's session.
 */
final class ServerSessionTransferRequest {
    private final ClientConsumer source;
    private final int session;
    private final int consumer;
    private final int limit;
    private List<InboundDelivery> chosen = List.of();
    private RequestsAwaitingResponse.Request request;

    /**
     * Creates a request whose deliveries are chosen later.
     *
     * @param session the number of the target session
     * @param consumer the consumer number that the deliveries get there
     */
    ServerSessionTransferRequest(ClientConsumer source, int session, int consumer, int limit) {
        this.source = source;
        this.session = session;
        this.consumer = consumer;
        this.limit = limit;
    }

    ClientConsumer source() {
        return source;
    }

    int session() {
        return session;
    }

    int consumer() {
        return consumer;
    }

    int limit() {
        return limit;
    }

    /**
     * Chooses among the prefetched deliveries. A resent request chooses again, since some may have gone to other
     * consumers.
     */
    List<InboundDelivery> choose() {
        chosen = source.deliveries().firstPrefetched(limit);
        return chosen;
    }

    List<InboundDelivery> chosen() {
        return chosen;
    }

    RequestsAwaitingResponse.Request request() {
        return request;
    }

    void askWith(RequestsAwaitingResponse.Request newRequest) {
        request = newRequest;
    }
}
