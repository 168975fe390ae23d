package io.epona.journal.disk;

import static io.epona.journal.Await.await;
import static io.epona.journal.disk.BackgroundIoLimiter.MAX_REQUEST_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.journal.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackgroundIoLimiterTest {
    private final List<Thread> threads = new ArrayList<>();
    private final List<Integer> admitted = new CopyOnWriteArrayList<>();
    private final Semaphore completions = new Semaphore(0);
    private volatile boolean isBusy;
    private BackgroundIoLimiter limiter = new BackgroundIoLimiter(() -> isBusy, Long.MAX_VALUE);

    @AfterEach
    void completeAll() {
        completions.release(threads.size());
        await(() -> threads.stream().noneMatch(Thread::isAlive), "end of the requests");
    }

    @Test
    void shouldAdmitRequestsUpToTheLimit() {
        request(MAX_REQUEST_LENGTH, MAX_REQUEST_LENGTH - 1, 1, 1);

        assertEquals(3, admitted.size());
    }

    @Test
    void shouldAdmitHalfAsMuchWhileTheVolumeIsBusy() {
        isBusy = true;

        request(MAX_REQUEST_LENGTH / 2, MAX_REQUEST_LENGTH / 2 - 1, 1, 1);

        assertEquals(3, admitted.size());
    }

    @Test
    void shouldNotLetShortRequestsOvertakeALongOne() {
        request(MAX_REQUEST_LENGTH, 1, MAX_REQUEST_LENGTH, 2);

        assertEquals(List.of(MAX_REQUEST_LENGTH, 1), admitted);
    }

    @Test
    void shouldLeaveRoomBesideTheLongestRequest() {
        isBusy = true;

        request(Integer.MAX_VALUE, 1);

        assertEquals(2, admitted.size());
    }

    @Test
    void shouldPassARequestThatHangs() {
        limiter = new BackgroundIoLimiter(() -> true, 1);

        request(MAX_REQUEST_LENGTH, MAX_REQUEST_LENGTH, 1);

        await(() -> admitted.size() == 3, "third request");
    }

    @Test
    void shouldFreeTheShareOfAFailedRequest() {
        assertThrows(
                IOException.class,
                () -> limiter.run(1, () -> {
                    throw new IOException("Input/output error");
                }));

        request(MAX_REQUEST_LENGTH, MAX_REQUEST_LENGTH);

        assertEquals(2, admitted.size());
    }

    @Test
    void shouldSplitLongReadsAndWrites() throws IOException {
        byte[] content = new byte[MAX_REQUEST_LENGTH + 1];
        new Random(1).nextBytes(content);
        SimulatedDisk disk = new SimulatedDisk();
        DiskFile file = limiter.limit(disk.open("file"));
        ByteBuffer read = ByteBuffer.allocate(3 * MAX_REQUEST_LENGTH).position(3);

        file.write(7, ByteBuffer.wrap(content));

        assertEquals(2, disk.forceCount());
        assertEquals(content.length, file.read(7, read));
        assertEquals(ByteBuffer.wrap(content), read.flip().position(3));
        assertEquals(
                MAX_REQUEST_LENGTH,
                limiter.limit(new ByteArrayInputStream(content)).read(read.array()));
    }

    /** Starts each request once the one before it runs or waits for its turn. */
    private void request(int... lengths) {
        for (int length : lengths) {
            int admittedBefore = admitted.size();
            Thread thread = new Thread(() -> limiter.run(length, () -> {
                admitted.add(length);
                completions.acquireUninterruptibly();
            }));
            threads.add(thread);
            thread.start();
            await(() -> admitted.size() > admittedBefore || thread.getState() == Thread.State.TIMED_WAITING, "request");
        }
    }
}
