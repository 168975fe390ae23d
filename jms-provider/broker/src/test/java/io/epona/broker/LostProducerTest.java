package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long the core remembers the sends of a client that never reconnects, on a test clock. */
class LostProducerTest {
    private static final long RETENTION_MS = TimeUnit.HOURS.toMillis(1);
    private static final long PATIENCE_MS = TimeUnit.MINUTES.toMillis(2);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long PRODUCER = 7;

    @TempDir
    Path directory;

    private final List<Runnable> scheduled = new ArrayList<>();
    private long nowMs = 1;
    private long clockStepMs;
    private Journal journal;
    private BrokerCore core;

    private void start(long retentionMs) throws Exception {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                new CoreSettings.XaSettings(1_000, retentionMs));
        BrokerEventLoop loop = new BrokerEventLoop() {
            @Override
            public Timer schedule(long delayMs, Runnable task) {
                scheduled.add(task);
                return () -> scheduled.remove(task);
            }

            @Override
            public long nanoTime() {
                return TimeUnit.MILLISECONDS.toNanos(nowMs);
            }

            @Override
            public void requestCycle() {
                // The test runs them.
            }
        };
        DurabilityListener listener = new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // The test polls.
            }

            @Override
            public void onFailed(Throwable cause) {
                throw new AssertionError(cause);
            }
        };
        core = new BrokerCore(
                settings,
                onRecovered -> journal =
                        SegmentJournal.open(JournalConfig.builder(directory).build(), onRecovered, listener),
                loop,
                () -> nowMs + clockStepMs);
        core.start();
        core.endCycle();
    }

    @AfterEach
    void stop() {
        core.stop(ErrorCode.BROKER_CLOSING, "");
        journal.close();
        scheduled.clear();
    }

    /** The only client. Records the last sequence that the broker knows of its producer. */
    private final class Client implements ClientSocket {
        private final NioBuffer in = NioBuffer.growable(1024);
        private final NioBuffer out = NioBuffer.growable(1024);
        private final MessageHeaderEncoder header = new MessageHeaderEncoder();
        private final ClientSocketHandler handler = core.accept(this);
        private long lastSequence = -1;

        Client() {
            HelloEncoder hello = new HelloEncoder();
            hello.wrapAndApplyHeader(out, 0, header)
                    .magic(Protocol.MAGIC)
                    .protocolVersion(Protocol.VERSION)
                    .resumed((short) 1)
                    .connectionIdHigh(1)
                    .connectionIdLow(1)
                    .heartbeatMs(10_000)
                    .routes((short) 0)
                    .clientId("")
                    .product("test");
            say(hello.encodedLength());
            OpenSessionEncoder session = new OpenSessionEncoder();
            session.wrapAndApplyHeader(out, 0, header)
                    .request(1)
                    .session(1)
                    .producerId(PRODUCER)
                    .early((short) 0)
                    .lastSequenceBeforeRestart(0);
            say(session.encodedLength());
            long deadlineNs = System.nanoTime() + TIMEOUT_NS;
            while (lastSequence < 0) {
                assertTrue(System.nanoTime() < deadlineNs, "session is not opened");
                core.endCycle();
            }
        }

        private void say(int bodyLength) {
            handler.onFrame(out, 0, Protocol.HEADER_LENGTH + bodyLength);
        }

        void send(long sequence) {
            byte[] message = WireClient.message("q", "text");
            SendEncoder send = new SendEncoder();
            send.wrapAndApplyHeader(out, 0, header)
                    .session(1)
                    .transacted((short) 0)
                    .sequence(sequence)
                    .checksum(MessageChecksum.NONE)
                    .putMessage(message, 0, message.length);
            say(send.encodedLength());
            core.endCycle();
        }

        /** Closes the socket abruptly and lets the broker expire the client. */
        void vanish() {
            handler.onClosed();
            List.copyOf(scheduled).forEach(Runnable::run);
            core.endCycle();
        }

        @Override
        public MutableDirectBuffer begin(int maxLength) {
            return in;
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public void end(int length) {
            MessageHeaderDecoder decoded = new MessageHeaderDecoder().wrap(in, 0);
            if (decoded.templateId() == SessionOpenedDecoder.TEMPLATE_ID) {
                lastSequence = new SessionOpenedDecoder()
                        .wrapAndApplyHeader(in, 0, decoded)
                        .lastSequence();
            }
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void onHandshakeComplete(int maxFrameLength) {
            // Frames of any length are accepted.
        }

        @Override
        public void close() {
            // There is no socket.
        }

        @Override
        public long lastReadNs() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "test";
        }
    }

    private void pass(long ms) {
        nowMs += ms;
        core.endCycle();
    }

    @Test
    void shouldExpireALostProducer() throws Exception {
        start(RETENTION_MS);
        Client first = new Client();
        first.send(1);
        pass(2 * RETENTION_MS);
        first.vanish();
        pass(RETENTION_MS - 1);
        Client second = new Client();
        assertEquals(1, second.lastSequence);
        pass(RETENTION_MS);
        second.vanish();

        pass(RETENTION_MS);

        assertEquals(0, new Client().lastSequence);
    }

    @Test
    void shouldNotExpireAProducerBecauseTheWallClockSteps() throws Exception {
        start(RETENTION_MS);
        Client first = new Client();
        first.send(1);
        first.vanish();

        clockStepMs = 2 * RETENTION_MS;
        pass(1);

        assertEquals(1, new Client().lastSequence);
    }

    @Test
    void shouldGiveClientsTimeToResumeWithAnySetting() throws Exception {
        start(1);
        Client first = new Client();
        first.send(1);
        first.vanish();
        pass(PATIENCE_MS - 1);
        Client second = new Client();
        assertEquals(1, second.lastSequence);
        second.vanish();

        pass(PATIENCE_MS);

        assertEquals(0, new Client().lastSequence);
    }

    @Test
    void shouldStartTheExpiryAtARestart() throws Exception {
        start(RETENTION_MS);
        new Client().send(1);
        nowMs += 2 * RETENTION_MS;
        stop();
        start(RETENTION_MS);
        pass(RETENTION_MS - 1);
        Client second = new Client();
        assertEquals(1, second.lastSequence);
        second.vanish();
        stop();
        start(RETENTION_MS);

        pass(RETENTION_MS);
        stop();
        start(RETENTION_MS);

        assertEquals(0, new Client().lastSequence);
    }
}
