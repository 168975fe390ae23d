package org.example;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.DelayedMessages;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;

/** Cancels one of tomorrow's reminders and brings another forward; makes a schedule. */
public final class ScheduleSample {
    public static void main(String... arguments) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(arguments[0]);
                JMSContext context = new EponaConnectionFactory(arguments[0]).createContext()) {
            Queue jobs = context.createQueue("jobs");
            for (int customer = 4711; customer <= 4713; customer++) {
                context.createProducer()
                        .setDeliveryDelay(Duration.ofDays(1).toMillis())
                        .setProperty("customer", customer)
                        .send(jobs, "remind " + customer);
            }

            Instant soon = InstantSource.system().instant().plusSeconds(1);
            DelayedMessages delayed = admin.delayed("jobs");
            delayed.cancel("customer = 4712", EponaAdmin.NO_LIMIT, count -> {});
            delayed.reschedule("customer = 4711", soon, EponaAdmin.NO_LIMIT, count -> {});
            System.out.println(context.createConsumer(jobs).receiveBody(String.class, 10_000));
            System.out.println(admin.queue("jobs").delayed() + " still delayed");

            ZoneId berlin = ZoneId.of("Europe/Berlin");
            admin.createSchedule(new Schedule("nightly", "0 3 * * *", berlin, "queue://jobs", "go"));
            admin.forEachRow("schedules", "", row -> System.out.println(row.get("name") + ": " + row.get("cron")));
            admin.deleteSchedule("nightly");
        }
    }

    private ScheduleSample() {}
}
