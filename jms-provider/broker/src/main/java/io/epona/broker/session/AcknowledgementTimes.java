package io.epona.broker.session;

import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.transaction.DeliveryIdRange;
import java.util.concurrent.TimeUnit;

/**
 * The time of a consumer's last acknowledgement, and the one delivery whose latency is being sampled. Times are those
 * of the event loop's clock. Event loop only.
 */
final class AcknowledgementTimes {
    private long acknowledgedNs;
    private boolean hasAcknowledged;
    /** 0 for none. */
    private long sampledId;

    private long sampledNs;

    boolean needsSample() {
        return sampledId == 0;
    }

    void sample(long deliveryId, long nowNs) {
        sampledId = deliveryId;
        sampledNs = nowNs;
    }

    /** @param readNs when the acknowledgement was read from the socket */
    void onAcknowledged(DeliveryIdRange range, long readNs, MessageStageLatencies stages) {
        acknowledgedNs = readNs;
        hasAcknowledged = true;
        if (sampledId != 0 && sampledId <= range.to()) {
            // If the sampled delivery precedes the range, it was requeued.
            if (sampledId >= range.from()) {
                stages.of(MessageStageLatencies.Stage.ACKNOWLEDGED).add(readNs - sampledNs);
            }
            sampledId = 0;
        }
    }

    /** Returns the wall-clock time of the last acknowledgement; 0 if there was none. */
    long acknowledgedMs(long nowMs, long nowNs) {
        return hasAcknowledged ? nowMs - TimeUnit.NANOSECONDS.toMillis(nowNs - acknowledgedNs) : 0;
    }
}
