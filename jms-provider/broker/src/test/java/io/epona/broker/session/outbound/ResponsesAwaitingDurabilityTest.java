package io.epona.broker.session.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.runtime.MessageStageLatencies.Stage;
import io.epona.journal.DurabilityListener;
import io.epona.journal.VolatileJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ResponsesAwaitingDurabilityTest {
    /** Exceeds the initial capacity. */
    private static final int COUNT = 1_025;

    private final MessageStageLatencies stages =
            new MessageStageLatencies(new VolatileJournal(new DurabilityListener() {
                @Override
                public void onDurable(long position) {
                    // The test sets the durable position.
                }

                @Override
                public void onFailed(Throwable cause) {
                    throw new AssertionError(cause);
                }
            }));
    private final ResponsesAwaitingDurability awaitingDurability = new ResponsesAwaitingDurability(stages);

    /** A session that records its callbacks. */
    private static final class Session implements ResponsesAwaitingDurability.Listener {
        private final List<Long> confirmed = new ArrayList<>();

        @Override
        public boolean isNextToConfirm() {
            return false;
        }

        @Override
        public boolean hasNothingToFlush() {
            return false;
        }

        @Override
        public void noteConfirmed(long sequence, int creditBytes) {
            confirmed.add(sequence);
        }

        @Override
        public void noteAcknowledged(long sequence) {
            throw new AssertionError("nothing was acknowledged");
        }

        @Override
        public void flush() {
            // The test polls.
        }
    }

    @Test
    void shouldConfirmAndTimeAnyNumberOfPendingRequests() {
        Session session = new Session();
        for (int i = 1; i <= COUNT; i++) {
            awaitingDurability.addSends(i, session, i, 0, 1, i);
        }

        awaitingDurability.release(COUNT + 1);

        assertEquals(LongStream.rangeClosed(1, COUNT).boxed().toList(), session.confirmed);
        long timed = 0;
        for (int i = 0; i < stages.of(Stage.CONFIRMED).size(); i++) {
            timed += stages.of(Stage.CONFIRMED).count(i);
        }
        assertEquals(COUNT, timed);
    }
}
