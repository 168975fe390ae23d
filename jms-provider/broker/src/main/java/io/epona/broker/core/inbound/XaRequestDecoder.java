package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.BrokerSession;
import io.epona.broker.session.XaRequestExecutor;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.transaction.xa.XaCompleteRequest;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.wire.BranchAgeDecoder;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchPreparingDecoder;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.protocol.wire.ListBranchesDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ResolveBranchDecoder;
import io.epona.protocol.wire.StartBranchDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes the XA requests of clients and passes them to {@link XaRequestExecutor}. */
public final class XaRequestDecoder {
    private final XaRequestExecutor requests;
    private final StartBranchDecoder start = new StartBranchDecoder();
    private final EndBranchDecoder end = new EndBranchDecoder();
    private final CompleteBranchDecoder complete = new CompleteBranchDecoder();
    private final ListBranchesDecoder list = new ListBranchesDecoder();

    public XaRequestDecoder(XaRequestExecutor requests) {
        this.requests = requests;
    }

    /** @return false if the frame is not an XA request */
    boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        int body = offset + Protocol.HEADER_LENGTH;
        int length = header.blockLength();
        int version = header.version();
        switch (header.templateId()) {
            case StartBranchDecoder.TEMPLATE_ID -> start(connection, start.wrap(buffer, body, length, version));
            case EndBranchDecoder.TEMPLATE_ID -> end(connection, end.wrap(buffer, body, length, version));
            case CompleteBranchDecoder.TEMPLATE_ID ->
                complete(connection, complete.wrap(buffer, body, length, version));
            case BranchPreparingDecoder.TEMPLATE_ID ->
                preparing(connection, new BranchPreparingDecoder().wrap(buffer, body, length, version));
            case BranchAgeDecoder.TEMPLATE_ID ->
                age(connection, new BranchAgeDecoder().wrap(buffer, body, length, version));
            case ListBranchesDecoder.TEMPLATE_ID -> list(connection, list.wrap(buffer, body, length, version));
            case ResolveBranchDecoder.TEMPLATE_ID ->
                requests.resolve(connection, decode(new ResolveBranchDecoder().wrap(buffer, body, length, version)));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void start(BrokerConnection connection, StartBranchDecoder frame) {
        long request = frame.request();
        BrokerSession session = connection.session((int) frame.session());
        int part = (int) frame.part();
        BranchStart kind = EnumFieldDecoder.of(frame::start, BranchStart.NULL_VAL);
        long timeoutMs = frame.timeoutMs();
        XaBranch.XaBranchPart firstPart = firstPart(frame.firstProducerId(), frame.firstPart());
        int formatId = frame.formatId();
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        if (timeoutMs < 0) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "timeout is negative: timeoutMs=" + timeoutMs);
        }
        XaBranchAssociations.XaStartRequest requested = new XaBranchAssociations.XaStartRequest(
                xid(formatId, globalId, qualifier),
                part,
                kind,
                timeoutMs,
                firstPart,
                Math.max(0, frame.backupGeneration()));
        requests.start(connection, session, request, requested);
    }

    /** Null if the fields are 0. */
    private static XaBranch.XaBranchPart firstPart(long producerId, long number) {
        return number == 0 ? null : new XaBranch.XaBranchPart(producerId, (int) number);
    }

    private static BranchXid xid(int formatId, byte[] globalId, byte[] qualifier) {
        try {
            return BranchXid.of(formatId, globalId, qualifier);
        } catch (IllegalArgumentException e) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, e.getMessage());
        }
    }

    private void end(BrokerConnection connection, EndBranchDecoder frame) {
        long request = frame.request();
        BrokerSession session = connection.session((int) frame.session());
        int part = (int) frame.part();
        BranchEnd kind = EnumFieldDecoder.of(frame::end, BranchEnd.NULL_VAL);
        boolean isRollbackOnly = frame.doomed() != 0;
        long sendCount = frame.sendCount();
        int formatId = frame.formatId();
        List<DeliveryIdRange> ranges = new ArrayList<>();
        for (EndBranchDecoder.RangesDecoder range : frame.ranges()) {
            ranges.add(new DeliveryIdRange((int) range.consumer(), range.from(), range.to()));
        }
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        XaBranchAssociations.XaEndRequest requested = new XaBranchAssociations.XaEndRequest(
                xid(formatId, globalId, qualifier),
                part,
                kind,
                isRollbackOnly,
                frame.uncounted() == 1,
                sendCount,
                ranges);
        requests.end(connection, session, request, requested);
    }

    private void complete(BrokerConnection connection, CompleteBranchDecoder frame) {
        long request = frame.request();
        BrokerSession session = connection.session((int) frame.session());
        BranchVerb verb = EnumFieldDecoder.of(frame::verb, BranchVerb.NULL_VAL);
        long parts = frame.parts();
        int formatId = frame.formatId();
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        BranchXid xid = xid(formatId, globalId, qualifier);
        XaBranch.XaBranchPart firstPart = firstPart(frame.firstProducerId(), frame.firstPart());
        requests.complete(
                connection,
                session,
                request,
                new XaCompleteRequest(
                        verb, xid, parts, frame.shards(), firstPart, frame.uncounted() == 1, frame.sendsOnly() == 1));
    }

    private void preparing(BrokerConnection connection, BranchPreparingDecoder frame) {
        int formatId = frame.formatId();
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        requests.onPreparing(connection, xid(formatId, globalId, qualifier));
    }

    private void age(BrokerConnection connection, BranchAgeDecoder frame) {
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        requests.onAge(connection, (int) frame.session(), xid(frame.formatId(), globalId, qualifier), frame.ageMs());
    }

    private void list(BrokerConnection connection, ListBranchesDecoder frame) {
        long request = frame.request();
        BrokerSession session = connection.session((int) frame.session());
        boolean isAll = frame.all() != 0;
        requests.list(connection, session, request, isAll);
    }

    private static BranchResolution decode(ResolveBranchDecoder frame) {
        try {
            return BranchResolution.decode(frame);
        } catch (IllegalArgumentException e) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, e.getMessage());
        }
    }
}
