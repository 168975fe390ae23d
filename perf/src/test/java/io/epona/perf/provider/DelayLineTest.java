package io.epona.perf.provider;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.SequenceInputStream;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DelayLineTest {
    @Test
    void shouldForwardMoreThanItsCapacityIntact() throws Exception {
        byte[] sent = new byte[17 * 1024 * 1024 + 1];
        for (int i = 0; i < sent.length; i += 101) {
            sent[i] = (byte) (i % 251);
        }
        ByteArrayOutputStream received = new ByteArrayOutputStream(sent.length);
        DelayLine line = new DelayLine(() -> 1_000_000);
        FutureTask<Void> draining = new FutureTask<>(() -> {
            line.drain(received, _ -> {});
            return null;
        });
        new Thread(draining).start();

        // The first read ends in the middle of a block.
        line.fill(new SequenceInputStream(
                new ByteArrayInputStream(sent, 0, 7), new ByteArrayInputStream(sent, 7, sent.length - 7)));
        draining.get(1, TimeUnit.MINUTES);

        assertArrayEquals(sent, received.toByteArray());
    }
}
