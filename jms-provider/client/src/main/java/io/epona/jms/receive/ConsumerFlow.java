package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import java.util.ArrayList;
import java.util.List;

/** When the consumers of a session get credit, and when they may show messages. Guarded by the session's lock. */
public final class ConsumerFlow {
    private final FrameWriter writer;
    /** Those that have no credit until the start: what they were given would be seen by nobody. */
    private final List<ClientConsumer> waiting = new ArrayList<>();

    private final GroupFence fence;

    private boolean isStarted;
    private boolean isRecovering;

    public ConsumerFlow(FrameWriter writer, GroupFence fence) {
        this.fence = fence;
        this.writer = writer;
    }

    void setStarted(boolean started) {
        isStarted = started;
        if (started) {
            waiting.forEach(this::grant);
            waiting.clear();
        }
    }

    boolean isStarted() {
        return isStarted;
    }

    /** While the session recovers, what arrives is not for the application: it comes again. */
    void setRecovering(boolean recovering) {
        isRecovering = recovering;
    }

    boolean isRecovering() {
        return isRecovering;
    }

    public boolean mayShow(ClientConsumer consumer) {
        return isFlowing(consumer) && !fence.isUp();
    }

    /** As {@link #mayShow}, but for the fence. */
    boolean isFlowing(ClientConsumer consumer) {
        return isStarted && !isRecovering && consumer.isOpenOnLink() && !consumer.isClosing();
    }

    boolean mayShowLoaded(ClientConsumer consumer) {
        return isStarted && !isRecovering && consumer.isOpenOnLink();
    }

    /** Fills up the credit of a consumer whose credit stands at zero. */
    void grant(ClientConsumer consumer) {
        if (!isStarted) {
            waiting.removeIf(other -> other == consumer || other.isClosing());
            waiting.add(consumer);
        } else if (isFlowing(consumer) && !fence.isDraining()) {
            consumer.prefetch().grantAll(consumer, writer);
        }
    }
}
