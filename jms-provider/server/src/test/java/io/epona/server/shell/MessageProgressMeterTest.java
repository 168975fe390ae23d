package io.epona.server.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageProgressMeterTest {
    @Test
    void shouldDistinguishTheRunningCountFromTheTotalInALog() {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        MessageProgressMeter meter = new MessageProgressMeter(new PrintWriter(log, true, UTF_8), "returned", false);

        meter.show();
        meter.add(2);
        meter.finish();

        assertLinesMatch(
                List.of("returned 0 messages in .*/s, still running", "returned 2 messages in .*/s"),
                log.toString(UTF_8).lines().toList());
    }

    @Test
    void shouldLeaveOnlyTheOutputAndOneSummaryOnATerminal() throws IOException {
        ByteArrayOutputStream terminal = new ByteArrayOutputStream();
        MessageProgressMeter meter = new MessageProgressMeter(new PrintWriter(terminal, true, UTF_8), "received", true);
        meter.hideRunningCount();

        for (String output : List.of("first\n", "sec", "ond\n")) {
            meter.show();
            terminal.write(output.getBytes(UTF_8));
        }
        meter.add(2);
        meter.show();
        meter.finish();

        String screen = terminal.toString(UTF_8);
        assertLinesMatch(
                List.of("first", "second", "received 2 messages in [^r]*"),
                screen.lines().toList());
    }
}
