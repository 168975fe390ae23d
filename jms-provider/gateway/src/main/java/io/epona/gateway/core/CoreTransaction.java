package io.epona.gateway.core;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.reason.RejectionKind;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A local transaction. It has a session of its own, so a connection may have several at a time, each with sends and
 * deliveries of any of its links. The deliveries move to that session just before the transaction ends or their
 * consumer closes.
 */
public final class CoreTransaction {
    private final CoreConnection connection;
    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final CoreSession session;
    private final Map<CoreConsumer, LongArrayList> deliveries = new LinkedHashMap<>();
    private final List<LoadedConsumer> loaded = new ArrayList<>();
    private int pendingLoads;
    private Runnable onLoaded;
    private boolean isEnding;
    private Runnable onEnded = () -> {};
    /** Why the transaction can only be rolled back; null if it can be committed. */
    private CoreError failure;

    CoreTransaction(CoreConnection connection, CoreFrameWriter frames, PendingRequests requests, CoreSession session) {
        this.connection = connection;
        this.frames = frames;
        this.requests = requests;
        this.session = session;
    }

    /** Adds a send, and completes once the core has it. If it fails now or later, so does the commit. */
    public void send(byte[] message, Completion completion) {
        session.send(message, error -> {
            fail(error);
            completion.done(error);
        });
    }

    /** Acknowledges a polled delivery with the commit. A rollback redelivers it. */
    public void acknowledge(CoreConsumer consumer, long deliveryId) {
        if (!consumer.holdsDeliveries()) {
            fail(new CoreError(ErrorCode.TAKEN_BY_OTHERS, "the consumer of an acknowledged message was closed"));
            return;
        }
        consumer.onAcknowledgedInTransaction();
        deliveries.computeIfAbsent(consumer, _ -> new LongArrayList()).addLong(deliveryId);
    }

    /** Makes the commit fail, because a part of the transaction has. Does nothing for null. */
    public void fail(CoreError error) {
        failure = failure == null ? error : failure;
    }

    /** Moves a consumer's deliveries to the transaction's session. */
    void load(CoreConsumer consumer) {
        LongArrayList ids = deliveries.remove(consumer);
        for (int start = 0; ids != null && start < ids.size(); start += Protocol.MAX_GROUP_COUNT) {
            List<Long> part = ids.subList(start, Math.min(ids.size(), start + Protocol.MAX_GROUP_COUNT));
            int number = connection.consumers().addLoaded();
            pendingLoads++;
            int request = requests.add(error -> {
                if (error == null) {
                    loaded.add(new LoadedConsumer(number, part.size()));
                } else {
                    connection.consumers().removeLoaded(number);
                    fail(error);
                    part.forEach(id -> frames.settle(consumer.number(), id, id, Settlement.REDELIVER));
                }
                if (--pendingLoads == 0 && onLoaded != null) {
                    onLoaded.run();
                }
            });
            frames.load(request, consumer.number(), session.number(), number, part);
        }
    }

    /** Commits, and completes once that is durable. With an error, the transaction has been rolled back. */
    public void commit(Completion completion) {
        afterLoads(() -> {
            if (failure != null) {
                recover(() -> completion.done(failure));
                return;
            }
            session.commit(loaded, error -> {
                if (error == null) {
                    end(() -> completion.done(null));
                } else {
                    recover(() -> completion.done(error));
                }
            });
        });
    }

    /** Discards the sends, and redelivers what was acknowledged. */
    public void rollback(Runnable onDone) {
        afterLoads(() -> recover(onDone));
    }

    /** A commit must not follow a load that fails: it would make the sends take effect without the acknowledgements. */
    private void afterLoads(Runnable step) {
        isEnding = true;
        session.afterWaiting(error -> {
            fail(error);
            List.copyOf(deliveries.keySet()).forEach(this::load);
            if (pendingLoads == 0) {
                step.run();
            } else {
                onLoaded = step;
            }
        });
    }

    private void recover(Runnable onDone) {
        if (session.hasFailed()) {
            end(onDone);
        } else {
            session.recover(requests.add(_ -> end(onDone)), loaded, isUncounted());
        }
    }

    /** Whether the rollback is no fault of the transaction's messages. It has none of a consumer that has timed out. */
    private boolean isUncounted() {
        return failure != null
                && (failure.code() == ErrorCode.CONSUMER_TIMED_OUT
                        || ReasonTexts.rejectionOf(failure.code(), failure.text()) == RejectionKind.BACKPRESSURE);
    }

    private void end(Runnable onDone) {
        loaded.forEach(each -> connection.consumers().removeLoaded(each.number()));
        connection.onTransactionEnded(this, session);
        onDone.run();
        onEnded.run();
    }

    /** Whether a commit or rollback is under way. */
    boolean isEnding() {
        return isEnding;
    }

    void whenEnded(Runnable task) {
        onEnded = task;
    }
}
