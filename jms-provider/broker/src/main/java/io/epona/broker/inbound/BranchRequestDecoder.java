package io.epona.broker.inbound;

import io.epona.broker.agent.KnownValue;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.session.BranchRequests;
import io.epona.broker.session.ClientSession;
import io.epona.broker.session.Connection;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.Range;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.protocol.wire.ListBranchesDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.StartBranchDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes the XA requests of clients and passes them to {@link BranchRequests}. */
public final class BranchRequestDecoder implements RequestHandler {
    private final BranchRequests requests;
    private final StartBranchDecoder start = new StartBranchDecoder();
    private final EndBranchDecoder end = new EndBranchDecoder();
    private final CompleteBranchDecoder complete = new CompleteBranchDecoder();
    private final ListBranchesDecoder list = new ListBranchesDecoder();

    public BranchRequestDecoder(BranchRequests requests) {
        this.requests = requests;
    }

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        int body = offset + Protocol.HEADER_LENGTH;
        int length = header.blockLength();
        int version = header.version();
        switch (header.templateId()) {
            case StartBranchDecoder.TEMPLATE_ID -> start(connection, start.wrap(buffer, body, length, version));
            case EndBranchDecoder.TEMPLATE_ID -> end(connection, end.wrap(buffer, body, length, version));
            case CompleteBranchDecoder.TEMPLATE_ID ->
                complete(connection, complete.wrap(buffer, body, length, version));
            case ListBranchesDecoder.TEMPLATE_ID -> list(connection, list.wrap(buffer, body, length, version));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void start(Connection connection, StartBranchDecoder frame) {
        long request = frame.request();
        ClientSession session = connection.session((int) frame.session());
        int part = (int) frame.part();
        BranchStart kind = KnownValue.of(frame::start, BranchStart.NULL_VAL);
        long timeoutMs = frame.timeoutMs();
        int formatId = frame.formatId();
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        if (timeoutMs < 0) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "timeout is negative: timeoutMs=" + timeoutMs);
        }
        Branches.Start wanted = new Branches.Start(xid(formatId, globalId, qualifier), part, kind, timeoutMs);
        requests.start(connection, session, request, wanted);
    }

    private static BranchXid xid(int formatId, byte[] globalId, byte[] qualifier) {
        try {
            return BranchXid.of(formatId, globalId, qualifier);
        } catch (IllegalArgumentException e) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, e.getMessage());
        }
    }

    private void end(Connection connection, EndBranchDecoder frame) {
        long request = frame.request();
        ClientSession session = connection.session((int) frame.session());
        int part = (int) frame.part();
        BranchEnd kind = KnownValue.of(frame::end, BranchEnd.NULL_VAL);
        boolean isDoomed = frame.doomed() != 0;
        long sendCount = frame.sendCount();
        int formatId = frame.formatId();
        List<Range> ranges = new ArrayList<>();
        for (EndBranchDecoder.RangesDecoder range : frame.ranges()) {
            ranges.add(new Range((int) range.consumer(), range.from(), range.to()));
        }
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        Branches.End wanted =
                new Branches.End(xid(formatId, globalId, qualifier), part, kind, isDoomed, sendCount, ranges);
        requests.end(connection, session, request, wanted);
    }

    private void complete(Connection connection, CompleteBranchDecoder frame) {
        long request = frame.request();
        ClientSession session = connection.session((int) frame.session());
        BranchVerb verb = KnownValue.of(frame::verb, BranchVerb.NULL_VAL);
        long parts = frame.parts();
        int formatId = frame.formatId();
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        BranchXid xid = xid(formatId, globalId, qualifier);
        requests.complete(connection, session, request, verb, xid, parts);
    }

    private void list(Connection connection, ListBranchesDecoder frame) {
        long request = frame.request();
        ClientSession session = connection.session((int) frame.session());
        boolean isAll = frame.all() != 0;
        requests.list(connection, session, request, isAll);
    }
}
