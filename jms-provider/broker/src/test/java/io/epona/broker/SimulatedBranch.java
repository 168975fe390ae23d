package io.epona.broker;

import io.epona.broker.MessageLedger.Copy;
import io.epona.broker.MessageLedger.Message;
import io.epona.broker.MessageLedger.Outcome;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.StartBranchEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** A branch of a distributed transaction with one part, as its transaction manager knows it. */
final class SimulatedBranch {
    /** The last request or response. */
    enum Phase {
        WORKING(null),
        PREPARING(BranchVerb.PREPARE),
        PREPARED(null),
        COMMITTING(BranchVerb.COMMIT),
        COMMITTING_AT_ONCE(BranchVerb.COMMIT_ONE_PHASE),
        ROLLING_BACK(BranchVerb.ROLLBACK),
        COMMITTED(null),
        ROLLED_BACK(null);

        private final BranchVerb verb;

        Phase(BranchVerb verb) {
            this.verb = verb;
        }

        /** Whether a response is outstanding. */
        boolean isAsking() {
            return verb != null;
        }
    }

    private final byte[] globalId;
    private final int part;
    private final List<Message> sent = new ArrayList<>();
    private List<Copy> consumed = List.of();
    private Phase phase = Phase.WORKING;

    /** @param part index among the session's branches */
    SimulatedBranch(long producerId, int part) {
        this.part = part;
        this.globalId = new byte[Long.BYTES + Integer.BYTES];
        NioBuffer id = new NioBuffer();
        id.wrap(globalId);
        id.putLong(0, producerId);
        id.putInt(Long.BYTES, part);
    }

    Phase phase() {
        return phase;
    }

    /** Messages that must stay invisible until the branch commits. */
    List<Message> sent() {
        return sent;
    }

    /** Messages consumed in the branch. Others get them only after a rollback. */
    List<Copy> consumed() {
        return consumed;
    }

    void consume(List<Copy> messages) {
        consumed = messages;
    }

    /** Records a request, which may take effect from now on. */
    void ask(Phase next) {
        phase = next;
        if (next == Phase.COMMITTING || next == Phase.COMMITTING_AT_ONCE) {
            settle(Outcome.MAYBE);
        } else if (next == Phase.ROLLING_BACK) {
            consumed.forEach(each -> each.setLocked(false));
        }
    }

    private void settle(Outcome outcome) {
        sent.forEach(each -> each.store(outcome));
        consumed.forEach(each -> each.consume(outcome));
    }

    /** Handles the broker's response, an XA code. */
    void onResponse(int code) {
        Phase next = next(code);
        if (next == null) {
            throw new AssertionError("answer is wrong: code=" + code + " branch=" + this);
        }
        phase = next;
        consumed.forEach(each -> each.setLocked(next == Phase.PREPARED));
        if (next == Phase.COMMITTED) {
            settle(Outcome.YES);
        } else if (next == Phase.ROLLED_BACK) {
            sent.forEach(each -> each.store(Outcome.NO));
        }
    }

    /** The phase after this response, or null if the response is invalid. */
    private Phase next(int code) {
        boolean isUndone = code >= XAException.XA_RBBASE && code <= XAException.XA_RBEND;
        boolean isEmpty = sent.isEmpty() && consumed.isEmpty();
        return switch (phase) {
            case PREPARING ->
                code == XAResource.XA_OK
                        ? Phase.PREPARED
                        : isUndone || isEmpty && code == XAResource.XA_RDONLY ? Phase.ROLLED_BACK : null;
            case COMMITTING -> code == XAResource.XA_OK ? Phase.COMMITTED : null;
            case COMMITTING_AT_ONCE -> code == XAResource.XA_OK ? Phase.COMMITTED : isUndone ? Phase.ROLLED_BACK : null;
            case ROLLING_BACK -> code == XAResource.XA_OK || code == XAException.XAER_NOTA ? Phase.ROLLED_BACK : null;
            case WORKING, PREPARED, COMMITTED, ROLLED_BACK -> null;
        };
    }

    /** @param kind how the session associates with the branch */
    void writeStart(WireClient wire, int session, BranchStart kind) throws IOException {
        NioBuffer buffer = NioBuffer.growable(256);
        StartBranchEncoder start = new StartBranchEncoder();
        start.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .backupGeneration(0)
                .request(0)
                .session(session)
                .part(part)
                .start(kind)
                .timeoutMs(0)
                .formatId(1)
                .putGlobalId(globalId, 0, globalId.length)
                .putQualifier(globalId, 0, 0);
        write(wire, buffer, start.encodedLength());
    }

    /** @param deliveries those consumed in the branch */
    void writeEnd(WireClient wire, int session, boolean isDoomed, List<Long> deliveries) throws IOException {
        NioBuffer buffer = NioBuffer.growable(256);
        EndBranchEncoder end = new EndBranchEncoder();
        end.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .uncounted((short) 0)
                .request(0)
                .session(session)
                .part(part)
                .end(BranchEnd.SUCCESS)
                .doomed((short) (isDoomed ? 1 : 0))
                .sendCount(sent.size())
                .formatId(1);
        EndBranchEncoder.RangesEncoder ranges = end.rangesCount(deliveries.size());
        deliveries.forEach(id -> ranges.next().consumer(session).from(id).to(id));
        end.putGlobalId(globalId, 0, globalId.length).putQualifier(globalId, 0, 0);
        write(wire, buffer, end.encodedLength());
    }

    /** Sends or resends the pending completion request. */
    void writeComplete(WireClient wire, int session, int request) throws IOException {
        NioBuffer buffer = NioBuffer.growable(256);
        CompleteBranchEncoder complete = new CompleteBranchEncoder();
        complete.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .uncounted((short) 0)
                .sendsOnly((short) 0)
                .request(request)
                .session(session)
                .verb(phase.verb)
                .shards(0)
                .parts(phase == Phase.PREPARING || phase == Phase.COMMITTING_AT_ONCE ? 1 : 0)
                .formatId(1)
                .putGlobalId(globalId, 0, globalId.length)
                .putQualifier(globalId, 0, 0);
        write(wire, buffer, complete.encodedLength());
    }

    private static void write(WireClient wire, NioBuffer buffer, int encodedLength) throws IOException {
        byte[] frame = new byte[Protocol.HEADER_LENGTH + encodedLength];
        buffer.getBytes(0, frame);
        wire.writeFrame(frame.length, frame);
    }

    @Override
    public String toString() {
        return "branch " + HexFormat.of().formatHex(globalId) + " phase=" + phase + " sent=" + sent + " consumed="
                + consumed;
    }
}
