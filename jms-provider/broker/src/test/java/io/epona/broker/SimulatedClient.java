package io.epona.broker;

import io.epona.broker.MessageLedger.Source;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A scripted client: one connection that may be lost and resumed, with a session of each kind. */
final class SimulatedClient {
    static final List<String> QUEUES = List.of("first", "second");
    private static final String TOPIC = "news";

    /** The longest heartbeat interval that the broker allows. */
    private static final int HEARTBEAT_MS = 600_000;

    private final SimulatedCore broker;
    private final MessageLedger ledger;
    private final Random random;
    private final long id;
    /** Empty for half of the clients, which share a subscription; the others have subscriptions of their own. */
    private final String clientId;

    private final List<SimulatedSession> sessions;
    private SimulatedSocket socket;
    private WireClient wire;
    private boolean isOpen;
    private boolean isResumed;
    private int requestCount = 1_000;

    SimulatedClient(SimulatedCore broker, MessageLedger ledger, Random random, long id) {
        this.broker = broker;
        this.ledger = ledger;
        this.random = random;
        this.id = id;
        clientId = random.nextBoolean() ? "" : "c" + id;
        sessions = List.of(
                new SimulatedSession(this, 1, anySource(1), session -> new LocalSessionScript(session, false)),
                new SimulatedSession(this, 2, anySource(2), session -> new LocalSessionScript(session, true)),
                new SimulatedSession(this, 3, anySource(3), XaSessionScript::new));
    }

    MessageLedger ledger() {
        return ledger;
    }

    Random random() {
        return random;
    }

    long id() {
        return id;
    }

    private String anyQueue() {
        return QUEUES.get(random.nextInt(QUEUES.size()));
    }

    String anyDestination() {
        return random.nextInt(3) == 0 ? TOPIC : anyQueue();
    }

    static DestinationKind kindOf(String destination) {
        return destination.equals(TOPIC) ? DestinationKind.TOPIC : DestinationKind.QUEUE;
    }

    private Source anySource(int session) {
        if (random.nextBoolean()) {
            return Source.queue(anyQueue());
        }
        return new Source(TOPIC, clientId, clientId.isEmpty() ? "shared" : "own" + session);
    }

    int nextRequest() {
        return ++requestCount;
    }

    long nowMs() {
        return broker.nowMs();
    }

    /** Whether the client has learned which messages it still holds. */
    boolean isOpen() {
        return isOpen;
    }

    boolean isConnected() {
        return socket != null;
    }

    void connect() throws IOException {
        socket = new SimulatedSocket(broker);
        socket.connect();
        wire = socket.client();
        wire.hello(Protocol.VERSION, id, isResumed, clientId, HEARTBEAT_MS);
        for (SimulatedSession session : sessions) {
            session.open(wire, isResumed);
        }
    }

    /** Called when a request made after the resume is durable, which implies that the resume is too. */
    void onRemembered() {
        sessions.forEach(SimulatedSession::onRemembered);
    }

    /** Called when the broker crashes. The resume of a late session may not be durable. */
    void loseBroker() {
        lose();
        sessions.stream().filter(SimulatedSession::isLate).forEach(SimulatedSession::endGracePeriod);
    }

    /** Breaks the connection, as a network fault or a broker crash would. */
    void lose() {
        if (socket != null) {
            socket.breakOff();
            socket = null;
            isResumed = true;
            if (isOpen) {
                sessions.forEach(session -> session.keepUntil(broker.nowMs() + SimulatedCore.GRACE_MS));
            }
            isOpen = false;
        }
    }

    /** Passes some of the client's frames to the broker. */
    void carry() {
        for (int i = random.nextInt(10); i > 0 && socket.carry(); i--) {
            // Continue with the next frame.
        }
    }

    void step() throws IOException {
        if (isOpen) {
            sessions.get(random.nextInt(sessions.size())).script().step();
        }
    }

    /** The application exits abruptly. */
    void vanish() {
        lose();
        sessions.forEach(SimulatedSession::vanish);
    }

    /** Reads some or all received frames. */
    void read() throws IOException {
        for (int i = random.nextInt(10); i > 0 && socket.nextSentMs() >= 0; i--) {
            long sentMs = socket.nextSentMs();
            WireClient.Frame frame = wire.read();
            socket.onRead();
            handle(frame, sentMs);
        }
        if (!isOpen && sessions.stream().allMatch(SimulatedSession::isOpen)) {
            isOpen = true;
            for (SimulatedSession session : sessions) {
                session.keepUntil(Long.MAX_VALUE);
                session.script().repeat();
            }
            wire.resumeComplete();
        }
    }

    private void handle(WireClient.Frame frame, long sentMs) throws IOException {
        int body = frame.body();
        int length = frame.blockLength();
        int version = frame.version();
        switch (frame.template()) {
            case WelcomeDecoder.TEMPLATE_ID -> {}
            case SessionOpenedDecoder.TEMPLATE_ID -> {
                SessionOpenedDecoder opened = new SessionOpenedDecoder().wrap(frame.buffer(), body, length, version);
                session(opened.session()).onSessionOpened(opened);
            }
            case ConsumerOpenedDecoder.TEMPLATE_ID -> {
                ConsumerOpenedDecoder opened = new ConsumerOpenedDecoder().wrap(frame.buffer(), body, length, version);
                session(opened.consumer()).onConsumerOpened(opened, sentMs);
            }
            case DeliveryDecoder.TEMPLATE_ID -> {
                DeliveryDecoder delivery = new DeliveryDecoder().wrap(frame.buffer(), body, length, version);
                session(delivery.consumer()).onDelivery(delivery, sentMs);
            }
            case SendConfirmedDecoder.TEMPLATE_ID -> {
                SendConfirmedDecoder confirmed = new SendConfirmedDecoder().wrap(frame.buffer(), body, length, version);
                session(confirmed.session()).script().onConfirmed(confirmed.sequence());
            }
            case AcknowledgeConfirmedDecoder.TEMPLATE_ID -> {
                AcknowledgeConfirmedDecoder confirmed =
                        new AcknowledgeConfirmedDecoder().wrap(frame.buffer(), body, length, version);
                session(confirmed.session()).script().onAcknowledged(confirmed.sequence());
            }
            case ProducerCreditDecoder.TEMPLATE_ID -> {
                ProducerCreditDecoder credit = new ProducerCreditDecoder().wrap(frame.buffer(), body, length, version);
                session(credit.session()).onSendCredit(credit.bytes());
            }
            case BranchResponseDecoder.TEMPLATE_ID -> {
                BranchResponseDecoder response =
                        new BranchResponseDecoder().wrap(frame.buffer(), body, length, version);
                session(response.session()).script().onBranchResponse(response.request(), response.code());
            }
            case ResponseDecoder.TEMPLATE_ID -> {
                ResponseDecoder response = new ResponseDecoder().wrap(frame.buffer(), body, length, version);
                if (response.code() != 0) {
                    throw new AssertionError("refused: " + response);
                }
                sessions.forEach(session -> session.onResponse(response.request()));
            }
            default -> throw new AssertionError("unexpected: template=" + frame.template() + " buffer=" + text(frame));
        }
    }

    private static String text(WireClient.Frame frame) {
        byte[] bytes = new byte[frame.buffer().capacity()];
        frame.buffer().getBytes(0, bytes);
        return new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1);
    }

    private SimulatedSession session(long number) {
        return sessions.get((int) number - 1);
    }

    @Override
    public String toString() {
        return "client " + id;
    }
}
