package io.epona.server.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class SendConfirmationTrackerTest {
    private final SendConfirmationTracker tracker =
            new SendConfirmationTracker(new MessageProgressMeter(new PrintWriter(new StringWriter()), "sent"));

    @Test
    void shouldSucceedWhenEverythingWasConfirmed() throws CommandFailedException {
        tracker.confirmed(3);

        assertFalse(tracker.hasFailed());
        tracker.check();
    }

    @Test
    void shouldNameTheLinesThatWereNotConfirmedInOrder() {
        tracker.confirmed(4);
        tracker.notConfirmed(9, 9, new IOException("first cause"));
        tracker.notConfirmed(6, 7, new IOException("second cause"));

        assertTrue(tracker.hasFailed());
        CommandFailedException e = assertThrows(CommandFailedException.class, tracker::check);
        assertEquals("not confirmed: lines=6..7,9 confirmed=4 notSentAfterLine=9 cause=first cause", e.getMessage());
    }

    @Test
    void shouldNotNameMoreRangesThanALineHolds() {
        for (long line = 1; line <= 21; line += 2) {
            tracker.notConfirmed(line, line, new IOException("refused"));
        }

        CommandFailedException e = assertThrows(CommandFailedException.class, tracker::check);
        assertTrue(e.getMessage().contains("lines=1,3,5,7,9,11,13,15,17,19,… "), e.getMessage());
    }
}
