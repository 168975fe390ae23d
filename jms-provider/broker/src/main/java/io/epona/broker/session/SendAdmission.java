package io.epona.broker.session;

import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapBudget.Use;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Target;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;

/** Routes the messages of one session, and rejects those for which the disk or the heap has no room. Event loop only. */
final class SendAdmission {
    private final Service service;
    private final Connection connection;
    private final ClientSession session;
    private final HeapBudget heap;
    private Target lastTarget;

    SendAdmission(Service service, Connection connection, ClientSession session) {
        this.service = service;
        this.connection = connection;
        this.session = session;
        this.heap = service.throttle().heap();
    }

    /** Where the last message went, null before the first. */
    Target lastTarget() {
        return lastTarget;
    }

    /** A transaction in progress that has sent where it may not send any more takes no effect. */
    void onRightsChanged() {
        lastTarget = null;
        session.transaction().targets().forEach(target -> {
            try {
                connection.permissions().checkSend(target.nameText(), target.isQueue());
            } catch (RefusedException e) {
                session.transaction().addRefused(e.code(), e.getMessage());
            }
        });
    }

    /** For a message whose sender learns the outcome. */
    Target admitConfirmed(StoredMessage message) throws RefusedException {
        charge(route(message).queues().size());
        return lastTarget;
    }

    /** Until the commit the message is one entry, however many subscriptions it is for. */
    Target admitTransacted(StoredMessage message) throws RefusedException {
        route(message);
        charge(1);
        return lastTarget;
    }

    /** A rejection would drop it unnoticed, so it may use the reserve until its sender asks for confirmations. */
    Target admitUnconfirmed(StoredMessage message) throws RefusedException {
        int entryCount = route(message).queues().size();
        if (entryCount > 0) {
            heap.charge(Use.DRAINING, (long) HeapSizes.ENTRY * entryCount);
        }
        return lastTarget;
    }

    private Target route(StoredMessage message) throws RefusedException {
        lastTarget = service.state().publisher().route(message, lastTarget, connection.permissions());
        service.throttle().checkRoomFor(message, lastTarget.queues().size());
        return lastTarget;
    }

    /** A consumer that replies or forwards may use the reserve: it could not drain its queue otherwise. */
    private void charge(int entryCount) throws RefusedException {
        long bytes = (long) HeapSizes.ENTRY * entryCount;
        if (bytes > 0
                && !heap.tryCharge(Use.STORAGE, bytes)
                && !(isConsuming() && heap.tryCharge(Use.DRAINING, bytes))) {
            throw heap.reject(ErrorCode.RESOURCES_EXHAUSTED, bytes);
        }
    }

    private boolean isConsuming() {
        return session.consumers().values().stream().anyMatch(consumer -> consumer.unacknowledgedCount() > 0);
    }

    /** Whether further messages may wait in memory behind one whose destination is full. */
    boolean mayHold() {
        return heap.tryCharge(Use.DRAINING, HeapSizes.ENTRY);
    }

    /** If the next message may be rejected, has the client wait for its outcome even if it is not persistent. */
    void askForConfirmations() {
        boolean isNearLimit = lastTarget != null
                && lastTarget.intake() != null
                && lastTarget.intake().wantsCare();
        if (isNearLimit || heap.isNear()) {
            connection.tell(peer ->
                    service.frames().sendRejected(peer, session.number(), 0, ErrorCode.RESOURCES_EXHAUSTED, ""));
        }
    }
}
