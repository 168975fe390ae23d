package io.epona.system.simulation.gateway;

import io.epona.protocol.message.SenderProperties;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** An AMQP 1.0 client with one session. It gives up the connection when the gateway detaches a link with an error. */
public final class AmqpClient implements ProtocolClient {
    private static final int WINDOW = 1_000_000;
    private static final int MAX_PAYLOAD_LENGTH = 60_000;
    private static final int SENDER = 0;
    private static final int COORDINATOR = 1;
    private static final int RECEIVER = 2;

    private final ClientWire wire;
    // By handle, for the two links on which it sends.
    private final long[] sentCounts = new long[2];
    private final long[] creditLimits = new long[2];
    // The calls that wait for the gateway's dispositions, by delivery id.
    private final Map<Long, Consumer<DeliveryState>> sent = new HashMap<>();
    private final Map<Long, Response> settled = new HashMap<>();

    private boolean isAuthenticated;
    private boolean isOpen;
    private boolean isReceiving;
    private boolean isDischarging;
    private Response onClosed;
    /** Null outside a transaction. */
    private Binary transaction;

    private int nextDeliveryId;
    private int writtenTransfers;
    private long nextIncomingTransfer;
    private int prefetch;
    private int receivedCount;
    private int takenCount;
    private long partialId;
    /** Null between two messages. */
    private ProtonBuffer partial;

    public AmqpClient(ClientWire wire) {
        this.wire = wire;
        wire.readWith(input -> AmqpFrames.read(input, this::onFrame));
    }

    private void write(Object performative) {
        wire.socket().write(AmqpFrames.frame(performative, ByteBuffer.allocate(0)));
    }

    @Override
    public void open(String user, int heartbeatMs) throws IOException {
        if (user != null) {
            byte[] plain = ("\0" + user + "\0" + Login.PASSWORD).getBytes(StandardCharsets.UTF_8);
            wire.socket().write(AmqpFrames.SASL_HEADER);
            write(new SaslInit().setMechanism(Symbol.valueOf("PLAIN")).setInitialResponse(new Binary(plain)));
            wire.await(() -> isAuthenticated);
        }
        wire.socket().write(AmqpFrames.AMQP_HEADER);
        write(new Open().setContainerId("simulated").setIdleTimeout(2L * heartbeatMs));
        write(new Begin().setNextOutgoingId(0).setIncomingWindow(WINDOW).setOutgoingWindow(WINDOW));
        wire.await(() -> isOpen);
    }

    private static Attach attach(int handle, Role role, String name) {
        return new Attach().setName(name).setHandle(handle).setRole(role).setInitialDeliveryCount(0);
    }

    @Override
    public void openSender(String address) {
        write(attach(SENDER, Role.SENDER, "sender")
                .setSource(new Source())
                .setTarget(new Target().setAddress(address)));
    }

    @Override
    public void subscribe(String address, String durableName, AckMode mode, int newPrefetch) {
        Source source = new Source().setAddress(address);
        if (durableName != null) {
            source.setDurable(TerminusDurability.UNSETTLED_STATE)
                    .setCapabilities(Symbol.valueOf("shared"), Symbol.valueOf("global"));
        }
        write(attach(RECEIVER, Role.RECEIVER, Objects.requireNonNullElse(durableName, "receiver"))
                .setSenderSettleMode(mode == AckMode.AUTO ? SenderSettleMode.SETTLED : SenderSettleMode.UNSETTLED)
                .setSource(source)
                .setTarget(new Target()));
        isReceiving = true;
        prefetch = newPrefetch;
        receivedCount = 0;
        takenCount = 0;
        grantCredit();
    }

    @Override
    public void replenish() {
        takenCount++;
        if (takenCount % Math.max(1, prefetch / 2) == 0) {
            grantCredit();
        }
    }

    private void grantCredit() {
        write(new Flow()
                .setNextIncomingId(nextIncomingTransfer)
                .setIncomingWindow(WINDOW)
                .setNextOutgoingId(writtenTransfers)
                .setOutgoingWindow(WINDOW)
                .setHandle(RECEIVER)
                .setDeliveryCount(receivedCount)
                .setLinkCredit(takenCount + prefetch - receivedCount));
    }

    @Override
    public void unsubscribe() throws IOException {
        write(new Detach().setHandle(RECEIVER));
        wire.await(() -> !isReceiving);
    }

    @Override
    public void send(Message message, Response response) throws IOException {
        byte[] payload = AmqpFrames.encode(
                new Header().setDurable(message.isPersistent()),
                new Properties().setTo(message.address()),
                new ApplicationProperties(message.properties()),
                new Data(message.body()));
        awaitCredit(SENDER, 1);
        DeliveryState state = transaction == null ? null : new TransactionalState().setTxnId(transaction);
        transfer(SENDER, payload, state, response == null ? null : outcome -> response.onResponse(errorOf(outcome)));
    }

    private void awaitCredit(int handle, int count) throws IOException {
        wire.await(() -> sentCounts[handle] + count <= creditLimits[handle]);
    }

    /** @param onOutcome null to presettle */
    private void transfer(int handle, byte[] payload, DeliveryState state, Consumer<DeliveryState> onOutcome) {
        int id = nextDeliveryId++;
        sentCounts[handle]++;
        if (onOutcome != null) {
            sent.put((long) id, onOutcome);
        }
        for (int offset = 0; offset < payload.length; offset += MAX_PAYLOAD_LENGTH) {
            int length = Math.min(MAX_PAYLOAD_LENGTH, payload.length - offset);
            Transfer transfer = new Transfer()
                    .setHandle(handle)
                    .setDeliveryId(id)
                    .setDeliveryTag(
                            ByteBuffer.allocate(Integer.BYTES).putInt(id).array())
                    .setSettled(onOutcome == null)
                    .setState(state)
                    .setMore(offset + length < payload.length);
            writtenTransfers++;
            wire.socket().write(AmqpFrames.frame(transfer, ByteBuffer.wrap(payload, offset, length)));
        }
    }

    /** Returns null for an acceptance. */
    private static String errorOf(DeliveryState state) {
        Object outcome = state instanceof TransactionalState transactional ? transactional.getOutcome() : state;
        return outcome instanceof Accepted
                ? null
                : ((Rejected) outcome).getError().getDescription();
    }

    @Override
    public void settle(Delivery first, Delivery last, boolean isAccepted, Response response) {
        Outcome outcome = isAccepted ? Accepted.getInstance() : new Modified(true, false);
        DeliveryState state = transaction == null
                ? (DeliveryState) outcome
                : new TransactionalState().setTxnId(transaction).setOutcome(outcome);
        if (response != null) {
            settled.put((Long) last.ackId(), response);
        }
        write(new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst((Long) first.ackId())
                .setLast((Long) last.ackId())
                .setSettled(response == null)
                .setState(state));
    }

    /** Waits for the previous commit, whose messages the next ones could otherwise overtake. */
    @Override
    public void begin() throws IOException {
        if (sentCounts[COORDINATOR] == 0) {
            write(attach(COORDINATOR, Role.SENDER, "coordinator")
                    .setSource(new Source())
                    .setTarget(new Coordinator()));
        }
        wire.await(() -> !isDischarging);
        awaitCredit(COORDINATOR, 2);
        transfer(COORDINATOR, AmqpFrames.encode(new AmqpValue<>(new Declare())), null, outcome -> {
            if (outcome instanceof Declared declared) {
                transaction = declared.getTxnId();
            } else {
                wire.fail(errorOf(outcome));
            }
        });
        wire.await(() -> transaction != null);
    }

    @Override
    public void end(boolean isCommit, Response response) {
        Discharge discharge = new Discharge().setTxnId(transaction).setFail(!isCommit);
        transaction = null;
        isDischarging = true;
        transfer(COORDINATOR, AmqpFrames.encode(new AmqpValue<>(discharge)), null, outcome -> {
            isDischarging = false;
            if (response != null) {
                response.onResponse(errorOf(outcome));
            }
        });
    }

    @Override
    public void violateProtocol() {
        write(new Open().setContainerId("again"));
    }

    @Override
    public void disconnect(Response response) {
        onClosed = response;
        write(new Close());
    }

    @Override
    public boolean stopsAtFirstError() {
        return false;
    }

    private void onFrame(Object performative, ProtonBuffer payload) {
        if (performative instanceof SaslOutcome outcome && outcome.getCode() != SaslCode.OK) {
            throw new AssertionError("login with valid credentials has failed: code=" + outcome.getCode());
        } else if (performative instanceof SaslOutcome) {
            isAuthenticated = true;
        } else if (performative instanceof Open open && open.getIdleTimeout() > 0) {
            wire.socket().startHeartbeats(AmqpFrames.HEARTBEAT, VirtualScheduler.ms(open.getIdleTimeout() / 2));
        } else if (performative instanceof Begin begin) {
            isOpen = true;
            nextIncomingTransfer = begin.getNextOutgoingId();
        } else if (performative instanceof Flow flow && flow.hasHandle() && flow.getHandle() != RECEIVER) {
            creditLimits[(int) flow.getHandle()] = flow.getDeliveryCount() + flow.getLinkCredit();
        } else if (performative instanceof Transfer transfer) {
            onTransfer(transfer, payload);
        } else if (performative instanceof Disposition disposition) {
            onDisposition(disposition);
        } else if (performative instanceof Detach detach) {
            onDetach(detach.getError());
        } else if (performative instanceof Close close) {
            onClose(close.getError());
        }
    }

    private void onDetach(ErrorCondition error) {
        if (error == null) {
            isReceiving = false;
            partial = null;
            // The gateway responds to the detach once the link's outcomes have taken effect, and no longer settles
            // them.
            settled.values().forEach(response -> response.onResponse(null));
            settled.clear();
        } else {
            wire.fail(error.getDescription());
        }
    }

    private void onClose(ErrorCondition error) {
        wire.fail(error == null ? "connection is closed" : error.getDescription());
        if (error == null && onClosed != null) {
            onClosed.onResponse(null);
        }
    }

    private void onDisposition(Disposition disposition) {
        long last = disposition.hasLast() ? disposition.getLast() : disposition.getFirst();
        for (long id = disposition.getFirst(); id <= last; id++) {
            if (disposition.getRole() == Role.RECEIVER) {
                sent.remove(id).accept(disposition.getState());
            } else if (settled.containsKey(id)) {
                settled.remove(id).onResponse(null);
            }
        }
    }

    private void onTransfer(Transfer transfer, ProtonBuffer payload) {
        nextIncomingTransfer++;
        if (partial == null) {
            partial = ProtonBufferAllocator.defaultAllocator().allocateHeapBuffer();
            partialId = transfer.getDeliveryId();
        }
        partial.ensureWritable(payload.getReadableBytes(), partial.capacity(), false)
                .writeBytes(payload);
        if (!transfer.getMore()) {
            receivedCount++;
            wire.deliveries().add(decode(partialId, partial));
            partial = null;
        }
    }

    private static Delivery decode(long id, ProtonBuffer message) {
        Map<String, Object> properties = new HashMap<>();
        byte[] body = {};
        boolean isRedelivered = false;
        while (message.isReadable()) {
            Object section = AmqpFrames.nextSection(message);
            if (section instanceof Header header) {
                isRedelivered = header.getDeliveryCount() > 0;
            } else if (section instanceof ApplicationProperties given) {
                properties.putAll(given.getValue());
            } else if (section instanceof Properties fields && fields.getUserId() != null) {
                properties.put(
                        SenderProperties.USER_ID, new String(fields.getUserId().asByteArray(), StandardCharsets.UTF_8));
            } else if (section instanceof Data data && data.getValue() != null) {
                body = data.getValue();
            }
        }
        return new Delivery(id, properties, body, isRedelivered);
    }
}
