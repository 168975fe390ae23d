package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The broker sends messages when they are due. */
class ScheduleTest extends SmallSegmentsTest {
    private static final ZoneId UTC = ZoneId.of("UTC");
    private static final long MINUTE_MS = 60_000;

    private static void refuses(EponaAdmin admin, String reason, Schedule schedule) {
        JMSException e = assertThrows(JMSException.class, () -> admin.createSchedule(schedule));
        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    private static List<Map<String, Object>> schedules(EponaAdmin admin) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.forEachRow("schedules", "", rows::add);
        return rows;
    }

    @Test
    void shouldRejectInvalidSchedulesAtOnce() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            refuses(admin, "never fires", new Schedule("never", "0 0 30 2 *", UTC, "queue://jobs", ""));
            refuses(admin, "field=hour value=25", new Schedule("never", "0 25 * * *", UTC, "queue://jobs", ""));
            refuses(admin, "neither queue:// nor topic://", new Schedule("never", "0 1 * * *", UTC, "jobs", ""));
            admin.createSchedule(new Schedule("nightly", "0 3 * * *", UTC, "queue://jobs", "go"));
            refuses(admin, "schedule exists", new Schedule("nightly", "0 4 * * *", UTC, "queue://jobs", ""));
            JMSException e = assertThrows(JMSException.class, () -> admin.deleteSchedule("daily"));
            assertTrue(e.getMessage().contains("no such schedule: name=daily"), e.getMessage());
        }
    }

    @Test
    void shouldKeepSchedulesAfterCompaction() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                Connection connection = connect()) {
            admin.createSchedule(new Schedule("nightly", "0 3 * * *", UTC, "queue://jobs", "go", Map.of("a", "b")));
            admin.createSchedule(new Schedule("gone", "0 3 * * *", UTC, "queue://jobs", "go"));
            admin.deleteSchedule("gone");
            awaitReclaim(connection.createSession(Session.SESSION_TRANSACTED));
        }
        restartBroker();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            List<Map<String, Object>> rows = schedules(admin);
            assertEquals(1, rows.size());
            assertEquals("nightly", rows.getFirst().get("name"));
            assertEquals("queue://jobs", rows.getFirst().get("destination"));
            assertEquals(0L, (Long) rows.getFirst().get("nextMs") % (60 * MINUTE_MS));
        }
    }
}
