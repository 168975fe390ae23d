package io.epona.jms.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.ClientEventLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.FailureScope;
import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SessionLinkTest {
    private static final String TABLE = """
            call            DOWN  OVERDUE  OPENING  REPLAYING  UP  FAILED  REMOVED
            EXCHANGE        WAIT  FAIL     WAIT     WAIT       GO  FAIL    FAIL
            SHARD_EXCHANGE  SKIP  SKIP     WAIT     WAIT       GO  FAIL    SKIP
            SEND            KEEP  FAIL     KEEP     KEEP       GO  FAIL    FAIL
            ORDERED_FRAME   KEEP  KEEP     KEEP     APPEND     GO  KEEP    KEEP
            REQUEST_FRAME   KEEP  KEEP     KEEP     KEEP       GO  KEEP    KEEP
            CONSUMER_FRAME  KEEP  KEEP     GO       GO         GO  KEEP    KEEP
            POLL            SKIP  SKIP     SKIP     SKIP       GO  SKIP    SKIP
            CLOSE           SKIP  SKIP     GO       GO         GO  SKIP    SKIP
            LOCAL_WAIT      WAIT  WAIT     WAIT     WAIT       GO  FAIL    FAIL
            """;

    private static final ErrorCodeAndText FAILURE = new ErrorCodeAndText(ErrorCode.CONNECT_FAILED, "gone");
    private static final String RETURNS = "returns";
    private static final String BLOCKS = ErrorCode.INTERRUPTED.label();

    private final ClientEventLoop loop = EventLoops.newClientLoop("test-link");
    private final FailureScope scope = loop.failures().newScope();
    private final SessionLock lock = new SessionLock(loop, scope, new SystemClientPlatform());

    @AfterAll
    void stop() {
        loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    static Stream<Arguments> cells() {
        List<List<String>> rows =
                TABLE.lines().map(line -> List.of(line.split(" +"))).toList();
        return Arrays.stream(LinkCall.values()).flatMap(call -> {
            List<String> row = rows.stream()
                    .filter(each -> each.get(0).equals(call.name()))
                    .findAny()
                    .orElseThrow();
            return Arrays.stream(LinkState.values())
                    .map(state -> Arguments.of(call, state, row.get(rows.get(0).indexOf(state.name()))));
        });
    }

    private SessionLink linkIn(LinkState state) {
        SessionLink link = new SessionLink(lock, 0, new NeverSilent());
        switch (state) {
            case OVERDUE -> link.setOverdue("shard=1");
            case FAILED -> link.fail(FAILURE);
            case REMOVED -> link.setRemoved(1);
            default ->
                Stream.of(LinkState.OPENING, LinkState.REPLAYING, LinkState.UP)
                        .takeWhile(next -> link.state() != state)
                        .forEach(link::moveTo);
        }
        return link;
    }

    private void locked(Runnable test) {
        lock.lock();
        try {
            test.run();
        } finally {
            lock.unlock();
        }
    }

    /** The error code of a wait for something that never happens. An interrupt shows that it would block. */
    private static String resultOfWait(SessionLink link, LinkCall call) {
        Thread.currentThread().interrupt();
        try {
            link.await(() -> false, link.requestWait(call, "test"));
            return RETURNS;
        } catch (JMSException e) {
            return e.getErrorCode();
        } finally {
            Thread.interrupted();
        }
    }

    @ParameterizedTest(name = "{0} in {1}: {2}")
    @MethodSource("cells")
    void shouldFollowTheTable(LinkCall call, LinkState state, LinkAction action) {
        ErrorCode error = switch (state) {
            case FAILED -> FAILURE.code();
            case REMOVED -> ErrorCode.CLOSED;
            default -> ErrorCode.OUTCOME_UNKNOWN;
        };
        locked(() -> {
            SessionLink link = linkIn(state);
            link.setSharded();

            assertEquals(action, link.action(call));
            assertEquals(
                    action == LinkAction.SKIP ? RETURNS : action == LinkAction.FAIL ? error.label() : BLOCKS,
                    resultOfWait(link, call));
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeverGoOnWithoutTheOnlyBroker(LinkState state) {
        locked(() -> {
            SessionLink link = linkIn(state);

            assertEquals(link.action(LinkCall.EXCHANGE), link.action(LinkCall.SHARD_EXCHANGE));
        });
    }

    @Test
    void shouldEndTheWaitsOfAClosedSessionButStillWriteItsFrames() {
        locked(() -> {
            SessionLink link = linkIn(LinkState.UP);

            link.close(new ErrorCodeAndText(ErrorCode.CLOSED, "session is closed"));

            assertEquals(ErrorCode.CLOSED.label(), resultOfWait(link, LinkCall.EXCHANGE));
            assertEquals(RETURNS, resultOfWait(link, LinkCall.POLL));
            assertEquals(LinkAction.GO, link.action(LinkCall.REQUEST_FRAME));
        });
    }

    @Test
    void shouldStayRemovedWhateverTheLinkDoesAfterwards() {
        locked(() -> {
            SessionLink link = linkIn(LinkState.REMOVED);

            link.moveTo(LinkState.DOWN);
            link.setOverdue("shard=1");
            link.fail(FAILURE);

            assertEquals(LinkState.REMOVED, link.state());
        });
    }

    @Test
    void shouldRejectALinkThatIsUpWithoutAReplay() {
        locked(() -> {
            SessionLink link = linkIn(LinkState.OPENING);

            assertThrows(IllegalStateException.class, () -> link.moveTo(LinkState.UP));
        });
    }
}
