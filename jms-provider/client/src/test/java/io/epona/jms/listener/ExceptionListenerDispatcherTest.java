package io.epona.jms.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.Await;
import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.loop.SharedDaemonThreadFactory;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExceptionListenerDispatcherTest {
    private final ExceptionListenerDispatcher reports = new ExceptionListenerDispatcher(ClientPlatform.SYSTEM);

    @Test
    void shouldReportFailuresSequentiallyInOrder() {
        List<String> heard = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger inListener = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        reports.setListener(failure -> {
            most.accumulateAndGet(inListener.incrementAndGet(), Math::max);
            heard.add(failure.getMessage());
            inListener.decrementAndGet();
        });

        for (int i = 0; i < 500; i++) {
            reports.add(new JMSException("f" + i));
        }

        Await.await(() -> heard.size() == 500, "all are heard");
        assertEquals(IntStream.range(0, 500).mapToObj(i -> "f" + i).toList(), heard);
        assertEquals(1, most.get());
    }

    @Test
    void shouldSurviveAThrowingListenerAndBoundPendingReports() throws Exception {
        CountDownLatch isEntered = new CountDownLatch(1);
        CountDownLatch isReleased = new CountDownLatch(1);
        AtomicInteger heard = new AtomicInteger();
        reports.setListener(failure -> {
            heard.incrementAndGet();
            isEntered.countDown();
            try {
                isReleased.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            throw new AssertionError("planted");
        });
        reports.add(new JMSException("first"));
        isEntered.await();
        for (int i = 0; i < 1001; i++) {
            reports.add(new JMSException("later"));
        }

        isReleased.countDown();

        Await.await(() -> heard.get() == 1001, "the first and a thousand are heard");
    }

    @Test
    void shouldForgetFailuresWithoutAListener() {
        reports.add(new JMSException("unheard"));
        AtomicInteger heard = new AtomicInteger();
        reports.setListener(failure -> heard.incrementAndGet());

        reports.add(new JMSException("heard"));

        Await.await(() -> heard.get() == 1, "one is heard");
    }

    @Test
    void shouldReportWithTheApplicationClassLoader() {
        List<ClassLoader> seen = Collections.synchronizedList(new ArrayList<>());
        reports.setListener(failure -> seen.add(Thread.currentThread().getContextClassLoader()));

        SharedDaemonThreadFactory.newThread(() -> reports.add(new JMSException("from the event loop")), "event loop")
                .start();

        Await.await(() -> seen.size() == 1, "it is heard");
        assertEquals(List.of(Thread.currentThread().getContextClassLoader()), seen);
    }
}
