package io.epona.gateway.core;

import io.epona.protocol.WrappingCounter;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A connection's consumers and browsers, which share one session. */
public final class CoreConsumers {
    private final ConsumerContext connection;
    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final Int2ObjectHashMap<CoreConsumer> byNumber = new Int2ObjectHashMap<>();
    /** The numbers of the loaded consumers of open transactions, which exist only in the core. */
    private final IntHashSet loadedNumbers = new IntHashSet();

    private final WrappingCounter numbers = new WrappingCounter();
    private final Map<Integer, CoreBrowser> browsersByRequest = new HashMap<>();
    /** The consumers whose credit is reconciled with the core's at the next flush. */
    private final Set<CoreConsumer> changed = new LinkedHashSet<>();

    private final ArrayDeque<Confirmation> confirmations = new ArrayDeque<>();
    private final List<Runnable> unrequestedConfirmations = new ArrayList<>();
    private boolean hasSession;

    private record Confirmation(long sequence, List<Runnable> tasks) {}

    CoreConsumers(ConsumerContext connection, CoreFrameWriter frames, PendingRequests requests) {
        this.connection = connection;
        this.frames = frames;
        this.requests = requests;
    }

    /**
     * Opens a consumer without credit. The core has its subscription before any message that is sent later.
     *
     * @param onAvailable runs when there may be messages to poll
     * @param onOpened with an error, the consumer is closed
     */
    public CoreConsumer open(ConsumerSpec spec, Runnable onAvailable, Completion onOpened) {
        openSession();
        CoreConsumer consumer = new CoreConsumer(connection, frames, requests, nextNumber(), spec, onAvailable);
        byNumber.put(consumer.number(), consumer);
        int request = requests.add(error -> {
            consumer.onOpened(error == null);
            onOpened.done(error);
        });
        frames.openConsumer(request, consumer.number(), spec);
        return consumer;
    }

    /** Like {@link #open}, for a snapshot of a queue, whose messages stay in it. */
    public MessageSource browse(ConsumerSpec spec, Runnable onAvailable, Completion onOpened) {
        openSession();
        return new CoreBrowser(connection, frames, requests, spec, onAvailable).open(onOpened);
    }

    /** Further frames follow without waiting, so a rejection ends the connection. */
    private void openSession() {
        if (!hasSession) {
            hasSession = true;
            connection.openSession(CoreFrameWriter.CONSUMER_SESSION, (_, error) -> {
                if (error != null) {
                    connection.end(error);
                }
            });
        }
    }

    /** Runs a task once all settlements so far are durable. */
    public void whenSettled(Runnable task) {
        if (hasSession) {
            unrequestedConfirmations.add(task);
            connection.requestFlush();
        } else {
            task.run();
        }
    }

    boolean awaitsConfirmation() {
        return !confirmations.isEmpty();
    }

    void onSettlementsConfirmed(long sequence) {
        while (!confirmations.isEmpty() && confirmations.peek().sequence() <= sequence) {
            confirmations.remove().tasks().forEach(Runnable::run);
        }
    }

    private int nextNumber() {
        return numbers.next(number -> byNumber.containsKey(number) || loadedNumbers.contains(number));
    }

    /** Returns the number for a loaded consumer, which is in use until {@link #removeLoaded}. */
    int addLoaded() {
        int number = nextNumber();
        loadedNumbers.add(number);
        return number;
    }

    void removeLoaded(int number) {
        loadedNumbers.remove(number);
    }

    CoreConsumer find(int number) {
        return byNumber.get(number);
    }

    void remove(CoreConsumer consumer) {
        byNumber.remove(consumer.number());
    }

    void onChanged(CoreConsumer consumer) {
        changed.add(consumer);
        connection.requestFlush();
    }

    /** @param browser null once the request is complete */
    void setBrowser(int request, CoreBrowser browser) {
        browsersByRequest.compute(request, (_, _) -> browser);
    }

    void onBrowsed(int request, CoreDelivery delivery) {
        browsersByRequest.get(request).onBrowsed(delivery);
    }

    /** Passes on the deliveries that have arrived, and writes the credit and the confirmation requests that are due. */
    void beforeFlush() {
        while (!changed.isEmpty() && !connection.hasEnded()) {
            CoreConsumer consumer = changed.iterator().next();
            consumer.notifyAvailable();
            changed.remove(consumer);
            consumer.reconcileCredit();
        }
        if (!unrequestedConfirmations.isEmpty()) {
            confirmations.add(new Confirmation(frames.confirmSettlements(), List.copyOf(unrequestedConfirmations)));
            unrequestedConfirmations.clear();
        }
    }

    /** Stops all deliveries. What was polled stays in flight. */
    void stopAll() {
        List.copyOf(byNumber.values()).forEach(consumer -> consumer.stop(Completion.IGNORED));
    }
}
