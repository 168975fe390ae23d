package io.epona.jms.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.session.ClientPlatform;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What happens when the system has no thread left, as it does to applications that have leaked theirs. */
class ListenerThreadPoolTest {
    private final AtomicInteger allowed = new AtomicInteger();
    private final CountDownLatch gate = new CountDownLatch(1);
    private final ThreadFactory factory = task -> new Thread(task) {
        @Override
        public void start() {
            if (allowed.getAndDecrement() <= 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            super.start();
        }

        @Override
        public void run() {
            await(gate);
            super.run();
        }
    };
    private final ListenerThreadPool threads = new ListenerThreadPool(ClientPlatform.SYSTEM, factory);
    private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

    @Test
    void shouldRunARejectedAndRetriedTaskOnce() throws Exception {
        gate.countDown();
        assertThrows(OutOfMemoryError.class, () -> threads.execute(() -> done.add("refused")));

        allowed.set(1);
        threads.execute(() -> done.add("tried again"));
        assertEquals("tried again", done.poll(10, TimeUnit.SECONDS));

        // The only thread runs this task, whether or not it has returned from the previous one.
        threads.execute(() -> done.add("last"));
        assertEquals("last", done.poll(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldUseExistingThreadsWhenNoMoreCanStart() throws Exception {
        allowed.set(1);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String name = "task " + i;
            threads.execute(() -> done.add(name));
            expected.add(name);
        }
        gate.countDown();

        for (String name : expected) {
            assertEquals(name, done.poll(10, TimeUnit.SECONDS));
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
