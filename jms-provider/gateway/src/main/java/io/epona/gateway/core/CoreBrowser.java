package io.epona.gateway.core;

import java.util.ArrayDeque;

/** Reads a snapshot of a queue page by page, as the client has credit. */
final class CoreBrowser implements MessageSource {
    private static final int PAGE_MESSAGES = 256;
    private static final BrowsePosition START = new BrowsePosition(0, (short) 9, 0, false);

    private final ConsumerContext connection;
    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final ConsumerSpec spec;
    private final Runnable onAvailable;
    private final ArrayDeque<CoreDelivery> page = new ArrayDeque<>();
    private BrowsePosition position = START;
    /** The request that has no response yet; 0 for none. */
    private int request;

    private long credit;
    private Runnable onDrained;
    private boolean isClosed;

    CoreBrowser(
            ConsumerContext connection,
            CoreFrameWriter frames,
            PendingRequests requests,
            ConsumerSpec spec,
            Runnable onAvailable) {
        this.connection = connection;
        this.frames = frames;
        this.requests = requests;
        this.spec = spec;
        this.onAvailable = onAvailable;
    }

    /** Validates the queue and the selector. The snapshot is taken with the first page. */
    CoreBrowser open(Completion onOpened) {
        request = requests.add(error -> {
            request = 0;
            isClosed |= error != null;
            onOpened.done(error);
            advance();
        });
        frames.browse(request, spec, 0, 0, START);
        return this;
    }

    @Override
    public void setCredit(long messages) {
        credit = messages;
        drain(null);
    }

    @Override
    public void drain(Runnable task) {
        onDrained = task;
        connection.execute(this::advance);
    }

    void onBrowsed(CoreDelivery delivery) {
        if (!isClosed) {
            page.add(delivery);
            connection.addPrefetched(delivery.message().length);
        }
    }

    @Override
    public CoreDelivery poll() {
        CoreDelivery delivery = credit > 0 ? page.poll() : null;
        if (delivery != null) {
            credit--;
            connection.addPrefetched(-delivery.message().length);
            if (page.isEmpty() || credit == 0) {
                connection.execute(this::advance);
            }
        }
        return delivery;
    }

    private void advance() {
        if (isClosed || request != 0) {
            return;
        } else if (credit > 0 && !page.isEmpty()) {
            onAvailable.run();
        } else if (credit > 0 && !position.isComplete()) {
            request = requests.add(BrowsePosition.class, this::onPage);
            connection.consumers().setBrowser(request, this);
            frames.browse(request, spec, (int) Math.min(credit, PAGE_MESSAGES), connection.prefetchBytes(), position);
        } else if (onDrained != null) {
            Runnable task = onDrained;
            onDrained = null;
            credit = 0;
            task.run();
        }
    }

    private void onPage(BrowsePosition next, CoreError error) {
        connection.consumers().setBrowser(request, null);
        request = 0;
        if (error == null) {
            position = next;
            advance();
        } else if (!isClosed) {
            // As for a consumer whose queue is deleted, or whose permission is revoked.
            connection.end(error);
        }
    }

    @Override
    public void settle(long deliveryId, Settlement settlement) {
        // A browser has no effect on its queue.
    }

    @Override
    public void close(Completion onClosed) {
        isClosed = true;
        page.forEach(delivery -> connection.addPrefetched(-delivery.message().length));
        page.clear();
        onClosed.done(null);
    }
}
