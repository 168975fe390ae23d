package io.epona.system.simulation;

import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.PipelinedFrames.Frame;
import io.epona.system.simulation.PipelinedFrames.Kind;
import io.epona.system.simulation.PipelinedFrames.Risk;
import io.epona.system.simulation.gateway.ClientWire;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.gateway.ProtocolClient.Delivery;
import io.epona.system.simulation.gateway.ProtocolClient.Response;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.history.Work;
import io.epona.system.simulation.world.AcceptedSocket;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedStream;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A STOMP or AMQP connection that records in the history what it does. It pipelines unless a method says that it waits.
 */
final class GatewayConnection {
    private final Workload workload;
    private final Scenario scenario;
    private final Random random;
    private final String protocol;
    private final ProtocolClient client;
    private final ClientWire wire;
    private final AcceptedSocket gateway;
    private final PipelinedFrames frames;
    private final GatewayErrors errors;
    private final int session;
    private final int heartbeatMs;
    private final long idleTimeoutNs;
    /** Of how many in four frames it asks for the outcome. */
    private final int receiptShare;

    private int awaitedCount;
    private Login login;
    private boolean isClosed;
    /** Null outside a transaction. */
    private Work transaction;

    private Risk transactionRisk;

    /** How a client ends its connection. */
    enum Exit {
        /** It waits for the response to its goodbye. */
        ORDERLY,
        HASTY,
        /** It closes the socket without a goodbye. */
        ABRUPT,
        /** It shuts down its output, and reads to the end. */
        HALF_CLOSE
    }

    GatewayConnection(
            Workload workload, GatewayProtocol kind, ProtocolClient client, ClientWire wire, AcceptedSocket gateway) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.random = workload.random;
        this.protocol = kind.label();
        this.client = client;
        this.wire = wire;
        this.gateway = gateway;
        frames = new PipelinedFrames(workload, protocol, client.stopsAtFirstError());
        errors = new GatewayErrors(workload, protocol);
        session = workload.history.newSession();
        receiptShare = Scenario.oneOf(random, List.of(0, 1, 4));
        // Only TCP keepalive finds a vanished client without heartbeats, and the sockets do not simulate that.
        heartbeatMs = scenario.isHealthy() && random.nextBoolean() ? 0 : scenario.heartbeatMs();
        idleTimeoutNs = kind.idleTimeoutNs(heartbeatMs);
        gateway.onError(error -> errors.onError(error, output().longestSilenceNs() >= idleTimeoutNs));
    }

    private SimulatedStream output() {
        return wire.socket().socket().toBroker();
    }

    ProtocolClient client() {
        return client;
    }

    ClientWire wire() {
        return wire;
    }

    AcceptedSocket gateway() {
        return gateway;
    }

    int session() {
        return session;
    }

    /** Traces an event that the fixed seeds must reach in each protocol. */
    void count(String kind, Object details) {
        workload.observer.count(protocol + " " + kind, details.toString());
    }

    void open(Login user) throws IOException {
        login = user;
        workload.observer.trace("open " + this);
        client.open(scenario.accounts().user(login), heartbeatMs);
    }

    /** Whether the broker may reject messages for this target, and if so allows its errors. */
    Risk riskOf(Target target, int shard) {
        boolean isElsewhere = workload.placement.shardOf(target) != shard
                || target.sources().stream().anyMatch(workload.placement::movesWhole);
        if (isElsewhere) {
            errors.allow(ErrorCode.NOT_SUPPORTED, ErrorCode.WRONG_SHARD, ErrorCode.TRANSACTION_ROLLED_BACK);
        }
        if (target.mayReject()) {
            ErrorCode code = target == Target.DENIED ? ErrorCode.NOT_AUTHORIZED : ErrorCode.RESOURCES_EXHAUSTED;
            errors.allow(code, ErrorCode.TRANSACTION_ROLLED_BACK);
        }
        if (target == Target.DENIED) {
            return Risk.MUST_FAIL;
        }
        boolean isLimited = target == Target.REFUSING || target == Target.BLOCKING || target == Target.REVOCABLE;
        return isElsewhere || isLimited || scenario.mayRejectAnySend() ? Risk.MAY_FAIL : Risk.NONE;
    }

    /** Allows the errors that send a consumer to another shard. */
    void expectMove() {
        errors.allow(ErrorCode.NOT_SUPPORTED, ErrorCode.DESTINATION_DELETED);
    }

    /** Waits until the kernel has the message. */
    void send(SendStyle style, int shard) throws IOException {
        Risk risk = riskOf(style.target(), shard);
        Work work = transaction == null ? workload.history.begin(session, true) : transaction;
        int id = workload.recordSend(work, style);
        workload.senders.onSend(id, login);
        Map<String, Object> properties = MessageBodies.properties(id, style.length());
        if (style.level() != null) {
            properties.put(Durability.PROPERTY, style.level().label());
        }
        workload.drawGroup(id, style.target(), Workload.SHARED_GROUPS, workload.placement.needsKeys(style.target()))
                .ifPresent(group -> properties.put("JMSXGroupID", group));
        ProtocolClient.Message message = new ProtocolClient.Message(
                style.target().address(), style.isPersistent(), properties, MessageBodies.body(id, style.length()));
        if (transaction == null) {
            Frame frame = frames.add(Kind.SEND, List.of(work), risk);
            client.send(message, drawResponse(frame));
            onWritten(frame);
        } else {
            transactionRisk = risk.compareTo(transactionRisk) > 0 ? risk : transactionRisk;
            client.send(message, null);
        }
        wire.flush();
    }

    private void onWritten(Frame frame) {
        frame.onWritten(wire.socket().writtenLength());
    }

    /** Returns null for none. */
    private Response drawResponse(Frame frame) {
        if (random.nextInt(4) >= receiptShare) {
            return null;
        }
        awaitedCount++;
        return error -> {
            awaitedCount--;
            if (error == null) {
                frames.onConfirmed(frame);
            } else {
                frames.onRejected(frame);
            }
        };
    }

    /**
     * Accepts or fails consecutive deliveries.
     *
     * @param works that consume them, unless there is a transaction
     */
    void settle(Delivery first, Delivery last, List<Work> works, boolean isAccepted) {
        workload.observer.trace((isAccepted ? "accept " : "fail ") + works);
        if (transaction != null) {
            client.settle(first, last, isAccepted, null);
        } else {
            Frame frame = frames.add(Kind.ACKNOWLEDGEMENT, isAccepted ? works : List.of(), Risk.NONE);
            client.settle(first, last, isAccepted, drawResponse(frame));
            onWritten(frame);
        }
    }

    /**
     * Acknowledges a delivery of an earlier subscription or connection. That may remove its own message, and no other.
     */
    void acknowledgeLate(Delivery delivery, Work work) {
        workload.history.setOutcome(work, Outcome.UNKNOWN);
        errors.allow(ErrorCode.TAKEN_BY_OTHERS);
        // If it does remove its redelivered message, the next acknowledgement of that fails.
        onWritten(frames.add(Kind.OTHER, List.of(), client.stopsAtFirstError() ? Risk.MAY_FAIL : Risk.NONE));
        client.settle(delivery, delivery, true, null);
    }

    /** Returns the current transaction, which it begins if there is none. */
    Work transaction() throws IOException {
        if (transaction == null) {
            client.begin();
            transaction = workload.history.begin(session, true);
            transactionRisk = scenario.mayRejectAnySend() ? Risk.MAY_FAIL : Risk.NONE;
        }
        return transaction;
    }

    /** Commits or rolls back the transaction, if there is one. */
    void endTransaction(boolean isCommit) {
        if (transaction == null) {
            return;
        }
        count(isCommit ? "commit" : "rollback", transaction);
        Frame frame = isCommit
                ? frames.add(Kind.COMMIT, List.of(transaction), transactionRisk)
                : frames.add(Kind.OTHER, List.of(), Risk.NONE);
        client.end(isCommit, drawResponse(frame));
        onWritten(frame);
        transaction = null;
    }

    /** Writes an invalid frame. The client does not notice, and goes on. */
    void violateProtocol() {
        count("invalid frame", "");
        errors.allow(ErrorCode.PROTOCOL_VIOLATION, ErrorCode.MALFORMED_FRAME);
        frames.onViolation();
        client.violateProtocol();
    }

    /** Waits for the outcomes that it has asked for. */
    void awaitResponses() throws IOException {
        wire.await(() -> awaitedCount == 0);
    }

    /** Reads nothing for so long, but keeps sending heartbeats. */
    void stall(long durationNs, boolean mayBeEvicted) {
        count("stall", durationNs);
        if (mayBeEvicted) {
            errors.allowEviction();
        }
        Coroutine.delay(durationNs);
    }

    /** Stalls beyond the acknowledgement timeout. */
    void hang() {
        errors.allow(ErrorCode.CONSUMER_TIMED_OUT);
        stall(workload.beginHang(), true);
    }

    /** An open transaction is left to the gateway. */
    void close(Exit exit) throws IOException {
        workload.beforeCall();
        workload.observer.trace("close " + exit);
        if (exit == Exit.ORDERLY) {
            client.disconnect(_ -> {
                frames.onClosed();
                isClosed = true;
            });
            wire.await(() -> isClosed);
        } else if (exit == Exit.HASTY) {
            client.disconnect(null);
        }
        wire.flush();
        if (exit == Exit.HALF_CLOSE) {
            wire.socket().shutDownOutput();
            awaitEnd();
        }
        count("exit " + exit + (wire.socket().hasInput() ? " with unread input" : ""), "");
        closeSocket();
    }

    private void awaitEnd() {
        try {
            wire.await(() -> false);
        } catch (IOException e) {
            workload.observer.trace("end of input: " + e.getMessage());
        }
    }

    /** The responses that the client leaves unread still tell the history what has happened. */
    private void closeSocket() {
        wire.socket().close();
        wire.readAvailable();
    }

    void onFailed(IOException e) {
        count("connection failed", e.getMessage());
        if (scenario.isHealthy() && !errors.hasAny()) {
            workload.observer.fail("connection failed without a fault or an error: " + this, e);
        }
        closeSocket();
    }

    boolean isLost() {
        return wire.socket().socket().isLost();
    }

    boolean isReleased() {
        return gateway.isReleased();
    }

    void resolvePending() {
        // A gateway cannot report a timeout on a socket that has been reset meanwhile.
        boolean mayHaveTimedOut = output().longestGapNs() >= idleTimeoutNs;
        frames.resolvePending(
                output().arrivedLength(), !errors.hasAny() && !mayHaveTimedOut && !gateway.hasLostBroker());
    }

    @Override
    public String toString() {
        return protocol + " port=" + wire.socket().socket().clientAddress().getPort();
    }
}
