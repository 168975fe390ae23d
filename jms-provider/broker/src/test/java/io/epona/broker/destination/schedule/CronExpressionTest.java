package io.epona.broker.destination.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronExpressionTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static List<String> due(String line, String after, int count) {
        CronExpression cron = CronExpression.parse(line, BERLIN);
        List<String> times = new ArrayList<>();
        Instant time = Instant.parse(after);
        for (int i = 0; i < count; i++) {
            time = cron.next(time);
            times.add(time.toString());
        }
        return times;
    }

    @ParameterizedTest
    @CsvSource({
        "0 3 * * *, 2026-06-01T01:00:00Z, 2026-06-02T01:00:00Z",
        "0 3 * * *, 2026-06-01T00:59:59Z, 2026-06-01T01:00:00Z",
        "30 23 31 DEC *, 2026-06-01T00:00:00Z, 2026-12-31T22:30:00Z",
        "0 0 29 2 *, 2097-01-01T00:00:00Z, 2104-02-28T23:00:00Z",
        "0 12 * * MON-FRI, 2026-06-05T12:00:00Z, 2026-06-08T10:00:00Z",
        "0 12 * * 7, 2026-06-05T12:00:00Z, 2026-06-07T10:00:00Z",
        "0 12 13 * 5, 2026-06-05T12:00:00Z, 2026-06-12T10:00:00Z",
        "0 12 20 * SUN-FRI, 2026-06-05T12:00:00Z, 2026-06-07T10:00:00Z",
        "0 12 * * SAT-SUN, 2026-06-06T12:00:00Z, 2026-06-07T10:00:00Z",
        "10-50/20 * * * *, 2026-06-05T12:10:00Z, 2026-06-05T12:30:00Z",
        "5/30 * * * *, 2026-06-05T12:05:00Z, 2026-06-05T12:35:00Z",
    })
    void shouldComputeTheNextDueTime(String line, String after, String next) {
        assertEquals(List.of(next), due(line, after, 1));
    }

    /** On 2026-03-29 clocks go from 02:00 to 03:00. */
    @Test
    void shouldBeDueAtTheEndOfAnHourThatIsSkipped() {
        assertEquals(
                List.of("2026-03-28T01:30:00Z", "2026-03-29T01:00:00Z", "2026-03-30T00:30:00Z"),
                due("30 2 * * *", "2026-03-28T00:00:00Z", 3));
        assertEquals(
                List.of("2026-03-29T01:00:00Z", "2026-03-29T01:30:00Z", "2026-03-30T00:00:00Z"),
                due("0,30 2,3 * * *", "2026-03-29T00:00:00Z", 3));
    }

    /** On 2026-10-25 clocks go from 03:00 to 02:00. */
    @Test
    void shouldBeDueOnceInARepeatedHour() {
        assertEquals(
                List.of("2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z"), due("30 2 * * *", "2026-10-25T00:00:00Z", 2));
    }

    @Test
    void shouldFollowElapsedHoursIfHourly() {
        assertEquals(
                List.of("2026-10-25T00:00:00Z", "2026-10-25T01:00:00Z", "2026-10-25T02:00:00Z"),
                due("0 * * * *", "2026-10-24T23:00:00Z", 3));
        assertEquals(
                List.of("2026-03-29T00:00:00Z", "2026-03-29T01:00:00Z", "2026-03-29T02:00:00Z"),
                due("0 * * * *", "2026-03-28T23:00:00Z", 3));
    }

    @ParameterizedTest
    @CsvSource({
        "0 3 * *, five fields",
        "60 3 * * *, field=minute value=60 allowed=0..59",
        "0 3 * JANUARY *, field=month value=JANUARY",
        "5-1 * * * *, field=minute value=5-1",
        "0 0 * * FRI-MON, field=dayOfWeek value=FRI-MON",
        "*/0 * * * *, field=minute value=0",
        "0 0 31 2 *, never fires",
    })
    void shouldRejectInvalidExpressions(String line, String reason) {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> CronExpression.parse(line, BERLIN));
        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }
}
