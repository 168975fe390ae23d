package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reschedules messages and manages schedules from the command line. */
@Extended
class SchedulingSystemTest {
    private EponaBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder().inMemory().port(0).start();
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (int i = 0; i < 3; i++) {
                context.createProducer()
                        .setDeliveryDelay(3_600_000)
                        .setProperty("index", i)
                        .send(context.createQueue("jobs"), "text " + i);
            }
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private CliResult execute(int exitCode, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", broker.uri()));
        CliResult command = CliResult.run("", all.toArray(new String[0]));
        assertEquals(exitCode, command.exitCode(), command.err()::toString);
        return command;
    }

    private List<String> run(String... arguments) throws Exception {
        return execute(CliExitCode.OK, arguments).out();
    }

    private void fails(int exitCode, String reason, String... arguments) throws Exception {
        CliResult command = execute(exitCode, arguments);
        assertTrue(command.err().toString().contains(reason), command.err()::toString);
    }

    @Test
    void shouldListMoveAndCancelDelayedMessages() throws Exception {
        List<String> lines = run("messages", "delayed", "queue://jobs");
        assertEquals(4, lines.size());
        String id = lines.get(1).split(" ")[0];
        assertEquals(
                List.of("rescheduled=1 leftInFlight=0"),
                run("messages", "reschedule", "queue://jobs", "--id", id, "--to", "now"));
        assertEquals(
                List.of("rescheduled=1 leftInFlight=0"),
                run("messages", "reschedule", "queue://jobs", "--selector", "index = 1", "--to", "+2d"));
        assertEquals(
                List.of("{\"cancelled\":2,\"leftInFlight\":0}"),
                run("messages", "cancel", "queue://jobs", "--all", "--json"));
        assertEquals(1, run("messages", "browse", "queue://jobs").size());
    }

    @Test
    void shouldScheduleMessages() throws Exception {
        run("schedules", "create", "nightly", "--cron", "0 3 * * *", "--zone", "Europe/Berlin", "queue://jobs");
        List<String> lines = run("schedules", "list");
        assertFalse(lines.getFirst().contains("PROTOCOL"), lines.getFirst());
        assertEquals(2, lines.size());
        assertTrue(lines.get(1).startsWith("nightly"), lines.get(1));
        run("schedules", "delete", "nightly");
        assertEquals(List.of(), run("schedules", "list", "--json"));
    }

    @Test
    void shouldDescribeTheError() throws Exception {
        fails(CliExitCode.USAGE, "one of --id, --selector or --all is required", "messages", "cancel", "queue://jobs");
        fails(CliExitCode.USAGE, "not in the future", "messages", "reschedule", "queue://jobs", "--all", "--to", "-2h");
        fails(CliExitCode.USAGE, "allowed=now,", "messages", "reschedule", "queue://jobs", "--all", "--to", "soon");
        fails(CliExitCode.FAILED, "never fires", "schedules", "create", "x", "queue://jobs", "--cron", "0 0 31 2 *");
        fails(
                CliExitCode.USAGE,
                "no such time zone: value=Berlin",
                "schedules",
                "create",
                "x",
                "queue://jobs",
                "--cron",
                "0 3 * * *",
                "--zone",
                "Berlin");
    }
}
