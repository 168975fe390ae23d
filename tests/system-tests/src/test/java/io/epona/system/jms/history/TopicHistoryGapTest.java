package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import jakarta.jms.JMSException;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic without retention journals only what a durable subscription takes, so its history may have gaps. */
class TopicHistoryGapTest extends HistoryFixture {
    private Instant start;
    private Topic prices;

    @BeforeEach
    void create() throws JMSException {
        start = Instant.ofEpochMilli(nowMs());
        prices = session.createTopic("prices");
        admin.createQueue("again");
        session.createSharedDurableConsumer(prices, "low", "index < 3").close();
    }

    private List<Integer> replayed(Instant from) throws JMSException {
        admin.replay(Replay.ofTopic("prices", from, "again"), _ -> {});
        return indexes("again");
    }

    private static void assertGap(Executable reading) {
        JMSException e = assertThrows(JMSException.class, reading);
        assertTrue(e.getMessage().contains("start time is before the retained history"), e.getMessage());
    }

    @ParameterizedTest(name = "restarts={0}")
    @ValueSource(booleans = {false, true})
    void shouldReadOnlyFromAfterTheLastMessageThatWasNotJournaled(boolean restarts) throws Exception {
        send(prices, 0, 5);
        admin.setTopicProperties("prices", false, RETAINED);
        Instant retained = later();
        send(prices, 5, 7);
        if (restarts) {
            restart();
        }

        assertGap(() -> replayed(start));
        assertGap(() -> admin.seek("", "low", start.toString()));
        assertGap(() -> session.createConsumer(EponaJms.beginningAt(prices, start.toString())));
        assertEquals(range(5, 7), replayed(retained));
        assertEquals(range(5, 7), indexes(session.createConsumer(EponaJms.beginningAt(prices, "start"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic://prices", "*"})
    void shouldSayThatASearchIsIncomplete(String destination) throws Exception {
        send(prices, 0, 5);
        String afterGap = later().toString();

        CliResult all = CliResult.run("", "messages", "find", destination, "--url", uri());
        CliResult recent = CliResult.run("", "messages", "find", destination, "--from", afterGap, "--url", uri());

        assertEquals(0, all.exitCode());
        assertTrue(all.err().toString().contains("history is incomplete"), all::toString);
        assertEquals(List.of(), recent.err());
    }

    @Test
    void shouldReplayATopicWithoutRetentionIfAllItsMessagesWereJournaled() throws Exception {
        send(prices, 0, 3);
        restart();

        assertEquals(range(0, 3), replayed(start));
    }

    @Test
    void shouldNotTrustTheHistoryBeforeARestartIfMessagesMayHaveBeenSkipped() throws Exception {
        send(prices, 3, 4);
        Instant between = later();
        send(prices, 0, 5);
        restart();

        assertGap(() -> replayed(between));
    }

    @Test
    void shouldReportAPeriodWithoutRetention() throws Exception {
        admin.setTopicProperties("prices", false, RETAINED);
        send(prices, 3, 4);
        admin.setTopicProperties("prices", false, Map.of("retentionMs", "0"));
        send(prices, 4, 5);
        admin.setTopicProperties("prices", false, RETAINED);

        assertGap(() -> replayed(start));
    }

    @Test
    void shouldFinishAReplayWhoseTopicSkipsLaterMessages() throws Exception {
        send(prices, 0, 3);
        Replay replay = Replay.ofTopic("prices", start, "again");
        long number = admin.beginReplay(replay);
        send(prices, 3, 4);
        restart();

        assertEquals(3, admin.continueReplay(replay, number, _ -> {}));
    }
}
