package io.epona.gateway.core;

import io.epona.gateway.budget.DeliveryQuota;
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
    private final DeliveryQuota quota;
    private final ArrayDeque<CoreDelivery> page = new ArrayDeque<>();
    private BrowsePosition position = START;
    /** The request that has no response yet; 0 for none. */
    private int request;

    /** The length of a message that the gateway had no room for; 0 for none. Its page is requested again. */
    private int deferredLength;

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
        this.quota = connection.account().openQuota(spec.source(), false, () -> connection.execute(this::advance));
    }

    /** Validates the queue and the selector. The snapshot is taken with the first page. */
    CoreBrowser open(Completion onOpened) {
        request = requests.add(error -> {
            request = 0;
            if (error != null) {
                stop();
            }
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
        if (isClosed || deferredLength > 0) {
            return;
        } else if (quota.tryAdmit(delivery.message().length)) {
            page.add(delivery);
        } else {
            deferredLength = delivery.message().length;
            dropPage();
        }
    }

    private void dropPage() {
        page.forEach(delivery -> quota.onDropped(delivery.message().length));
        page.clear();
    }

    @Override
    public CoreDelivery poll() {
        CoreDelivery delivery = credit > 0 && request == 0 && quota.allowance() > 0 ? page.poll() : null;
        if (delivery != null) {
            credit--;
            quota.onPolled(delivery.message().length);
            if (page.isEmpty() || credit == 0) {
                connection.execute(this::advance);
            }
        } else if (credit > 0 && request == 0 && !page.isEmpty()) {
            connection.execute(this::advance);
        }
        return delivery;
    }

    private void advance() {
        if (isClosed || request != 0) {
            return;
        } else if (credit > 0 && quota.allowance() == 0) {
            quota.cancel();
            quota.awaitAllowance();
        } else if (credit > 0 && !page.isEmpty()) {
            onAvailable.run();
        } else if (credit > 0 && !position.isComplete()) {
            requestPage();
        } else {
            quota.cancel();
            endDrain();
        }
    }

    private void requestPage() {
        if ((deferredLength == 0 || quota.tryReserve(deferredLength)) && quota.window() > 0) {
            int count = deferredLength > 0 ? 1 : (int) Math.min(credit, PAGE_MESSAGES);
            deferredLength = 0;
            request = requests.add(BrowsePosition.class, this::onPage);
            connection.consumers().setBrowser(request, this);
            frames.browse(request, spec, count, quota.window(), position);
        }
    }

    private void endDrain() {
        Runnable task = onDrained;
        if (task != null) {
            onDrained = null;
            credit = 0;
            task.run();
        }
    }

    private void onPage(BrowsePosition next, CoreError error) {
        connection.consumers().setBrowser(request, null);
        request = 0;
        quota.cancel();
        if (error == null) {
            position = deferredLength == 0 ? next : position;
            advance();
        } else if (!isClosed) {
            // As for a consumer whose queue is deleted, or whose permission is revoked.
            connection.end(error);
        }
    }

    @Override
    public void settle(long deliveryId, Settlement settlement) {
        // A browser has no effect on its queue.
        quota.onSettled();
    }

    @Override
    public void close(Completion onClosed) {
        stop();
        onClosed.done(null);
    }

    private void stop() {
        isClosed = true;
        dropPage();
        quota.close();
    }
}
