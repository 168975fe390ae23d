package io.epona.system.simulation;

import io.epona.system.simulation.history.Reader;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;

/**
 * A subscriber that works off a backlog of long messages as fast as its link allows, while a publisher with a short
 * send timeout sends small ones to another topic of the same subscription.
 */
final class CatchUp {
    static final long LINK_BYTES_PER_S = 8 * Scenario.MIB;
    static final String SUBSCRIBER_OPTIONS = "&prefetchBytes=300000";
    static final String PUBLISHER_OPTIONS = "&sendTimeoutMs=500";

    private static final int BACKLOG = 260;
    private static final int SCAN_LENGTH = 32 * Scenario.KIB;
    private static final int CLICK_BURSTS = 50;
    private static final int CLICKS_PER_BURST = 50;

    private final Workload workload;
    private int receivedCount;

    CatchUp(Workload workload) {
        this.workload = workload;
    }

    static void sendBacklog(RecordingSession session) {
        for (int i = 0; i < BACKLOG; i++) {
            session.send(new SendStyle(Target.SCANS, SCAN_LENGTH, true, null, true));
        }
    }

    Worker subscriber() {
        return new Role("catching-up subscriber", session -> {
            Reader reader = session.newReader(Source.SHOP, true);
            MessageConsumer consumer = Source.SHOP.subscribe(session.jms());
            while (receivedCount < BACKLOG + CLICK_BURSTS * CLICKS_PER_BURST) {
                session.onReceived(reader, consumer.receive());
                receivedCount++;
            }
        });
    }

    Worker publisher() {
        return new Role("publisher", session -> {
            session.useOwnGroups();
            Coroutine.await(() -> receivedCount > 0);
            for (int burst = 0; burst < CLICK_BURSTS; burst++) {
                for (int i = 0; i < CLICKS_PER_BURST; i++) {
                    session.send(new SendStyle(Target.CLICKS, 20, true, null, true));
                }
                Coroutine.delay(VirtualScheduler.ms(workload.random.nextInt(10)));
            }
        });
    }

    private interface Script {
        void run(RecordingSession session) throws JMSException;
    }

    /** A worker that runs its script once. */
    private static final class Role implements Worker {
        private final String name;
        private final Script script;
        private boolean isDone;

        Role(String name, Script script) {
            this.name = name;
            this.script = script;
        }

        @Override
        public Mode mode() {
            return Mode.AUTO;
        }

        @Override
        public void work(RecordingSession session) throws JMSException {
            script.run(session);
            isDone = true;
        }

        @Override
        public boolean isDone() {
            return isDone;
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
