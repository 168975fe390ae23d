package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.world.Coroutine;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Threads that open connections at the same time, with one factory and one password. */
class ParallelLoginTest {
    private static final String ACCEPTED = "accepted";

    private final DeliveryFixture world = new DeliveryFixture();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final SimulationLog log = new SimulationLog(Level.INFO, lines::add);
    private final EponaConnectionFactory factory = world.factory();

    /** @param outcomes for each thread, {@link #ACCEPTED} or the text of its error */
    private record Burst(List<String> outcomes, long durationMs) {}

    @AfterEach
    void close() {
        world.close();
        log.close();
    }

    private void addUsers() {
        world.broker().changeUsers(Accounts.LOGINS.users(false));
        pass(100);
    }

    private Burst connect(int threadCount, String password) {
        long startMs = world.scheduler().nowMs();
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < threadCount; i++) {
            Coroutine.start(world.process(), "login " + i, () -> outcomes.add(outcomeOf(password)));
        }
        Coroutine.await(() -> outcomes.size() == threadCount);
        return new Burst(outcomes, world.scheduler().nowMs() - startMs);
    }

    private String outcomeOf(String password) {
        try {
            factory.createConnection(Login.APPLICATION.user(), password);
            return ACCEPTED;
        } catch (JMSException e) {
            return e.getMessage();
        }
    }

    private long countLogged(String text) {
        AsyncLogger.flush();
        return lines.stream().filter(line -> line.contains(text)).count();
    }

    @Test
    void shouldSendAWrongPasswordOnceAndCloseTheOtherLinksQuietly() {
        world.run(() -> {
            addUsers();

            Burst burst = connect(40, "wrong");
            pass(100);

            String repeated = "EPONA-6001 login was just rejected, and is not tried again for a few seconds:"
                    + " reason=user or password wrong: user=application; check the credentials";
            assertEquals(39, Collections.frequency(burst.outcomes(), repeated), burst::toString);
            assertTrue(burst.durationMs() < 500, burst::toString);
        });

        assertEquals(1, countLogged(ErrorCode.AUTHENTICATION_FAILED.label()), lines::toString);
        assertEquals(0, countLogged(ErrorCode.PROTOCOL_VIOLATION.label()), lines::toString);
    }

    @Test
    void shouldAcceptAllOnceTheUserExists() {
        world.run(() -> {
            world.broker().changeUsers(Accounts.ANONYMOUS.users(false));
            pass(100);
            assertTrue(connect(1, Login.PASSWORD).outcomes().getFirst().startsWith("EPONA-6001"));
            addUsers();
            pass(6_000);

            assertEquals(
                    Collections.nCopies(8, ACCEPTED), connect(8, Login.PASSWORD).outcomes());
        });
    }

    @Test
    void shouldKeepOnlyOneThreadWaitingForADelayedRejection() {
        world.run(() -> {
            addUsers();
            for (int i = 0; i < 7; i++) {
                connect(1, "wrong" + i);
            }
            pass(5_000);
            Coroutine.start(world.process(), "first", () -> outcomeOf("wrong6"));
            pass(100);

            assertTrue(connect(8, "wrong6").durationMs() < 1_500);
            assertTrue(connect(8, "wrong6").durationMs() < 100);
            pass(5_000);
        });

        assertEquals(8, countLogged(ErrorCode.AUTHENTICATION_FAILED.label()), lines::toString);
    }

    @Test
    void shouldNotAcceptARightPasswordOneByOne() {
        world.run(() -> {
            addUsers();
            // Each login takes a round trip of at least 2 ms.
            Burst burst = connect(64, Login.PASSWORD);

            assertEquals(Collections.nCopies(64, ACCEPTED), burst.outcomes());
            assertTrue(burst.durationMs() < 100, burst::toString);
        });
    }
}
