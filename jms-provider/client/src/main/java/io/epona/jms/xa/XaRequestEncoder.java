package io.epona.jms.xa;

import io.epona.jms.receive.AckRange;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchAgeEncoder;
import io.epona.protocol.wire.BranchPreparingEncoder;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.StartBranchEncoder;
import javax.transaction.xa.Xid;

/** Encodes the client's XA request frames. */
final class XaRequestEncoder {
    /** Upper bound on the fixed part of a frame, including its group headers and the Xid. */
    private static final int FIXED_LENGTH = 128 + Xid.MAXGTRIDSIZE + Xid.MAXBQUALSIZE;

    private static final int RANGE_LENGTH = EndBranchEncoder.RangesEncoder.sbeBlockLength();
    /** The request number for a frame whose response is not awaited. */
    private static final int NO_REQUEST = 0;

    private XaRequestEncoder() {}

    private static int awaited(RequestsAwaitingResponse.Request request) {
        return request.isComplete() ? NO_REQUEST : request.number();
    }

    static OutgoingFrame start(int session, SessionXaBranchPart part) {
        byte[] globalId = part.xid().getGlobalTransactionId();
        byte[] qualifier = part.xid().getBranchQualifier();
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            StartBranchEncoder start = new StartBranchEncoder().wrapAndApplyHeader(buffer, offset, header);
            start.request(part.isStarted() ? NO_REQUEST : part.startRequest().number())
                    .session(session)
                    .part(part.number())
                    .start(part.kind())
                    .timeoutMs(part.timeoutMs())
                    .backupGeneration(part.backupGeneration())
                    .firstProducerId(part.firstPart().producerId())
                    .firstPart(part.firstPart().number())
                    .formatId(part.xid().getFormatId())
                    .putGlobalId(globalId, 0, globalId.length)
                    .putQualifier(qualifier, 0, qualifier.length);
            return Protocol.HEADER_LENGTH + start.encodedLength();
        });
    }

    static OutgoingFrame end(int session, SessionXaBranchPart part) {
        byte[] globalId = part.xid().getGlobalTransactionId();
        byte[] qualifier = part.xid().getBranchQualifier();
        return new OutgoingFrame(FIXED_LENGTH + RANGE_LENGTH * part.ranges().size(), (buffer, offset, header) -> {
            EndBranchEncoder end = new EndBranchEncoder().wrapAndApplyHeader(buffer, offset, header);
            end.request(awaited(part.endRequest()))
                    .session(session)
                    .part(part.number())
                    .end(part.end())
                    .doomed((short) (part.isRollbackOnly() ? 1 : 0))
                    .sendCount(part.sendCount())
                    .uncounted((short) (part.isUncounted() ? 1 : 0))
                    .formatId(part.xid().getFormatId());
            EndBranchEncoder.RangesEncoder group = end.rangesCount(part.ranges().size());
            for (AckRange range : part.ranges()) {
                group.next()
                        .consumer(range.consumer().number())
                        .from(range.from())
                        .to(range.to());
            }
            end.putGlobalId(globalId, 0, globalId.length).putQualifier(qualifier, 0, qualifier.length);
            return Protocol.HEADER_LENGTH + end.encodedLength();
        });
    }

    /** The fields of a request to prepare or complete a branch that a resend does not change. */
    record Completion(
            BranchVerb verb, BranchXid xid, int parts, int shards, boolean isUncounted, boolean isSendsOnly) {}

    static OutgoingFrame complete(int request, int session, Completion completion, FirstXaBranchPart firstPart) {
        BranchXid xid = completion.xid();
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            CompleteBranchEncoder complete = new CompleteBranchEncoder().wrapAndApplyHeader(buffer, offset, header);
            complete.request(request)
                    .session(session)
                    .verb(completion.verb())
                    .parts(completion.parts())
                    .shards(completion.shards())
                    .uncounted((short) (completion.isUncounted() ? 1 : 0))
                    .sendsOnly((short) (completion.isSendsOnly() ? 1 : 0))
                    .firstProducerId(firstPart.producerId())
                    .firstPart(firstPart.number())
                    .formatId(xid.getFormatId())
                    .putGlobalId(globalId, 0, globalId.length)
                    .putQualifier(qualifier, 0, qualifier.length);
            return Protocol.HEADER_LENGTH + complete.encodedLength();
        });
    }

    static OutgoingFrame preparing(BranchXid xid) {
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            BranchPreparingEncoder preparing = new BranchPreparingEncoder().wrapAndApplyHeader(buffer, offset, header);
            preparing
                    .formatId(xid.getFormatId())
                    .putGlobalId(globalId, 0, globalId.length)
                    .putQualifier(qualifier, 0, qualifier.length);
            return Protocol.HEADER_LENGTH + preparing.encodedLength();
        });
    }

    static OutgoingFrame age(int session, BranchXid xid, long ageMs) {
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            BranchAgeEncoder age = new BranchAgeEncoder().wrapAndApplyHeader(buffer, offset, header);
            age.session(session)
                    .ageMs(ageMs)
                    .formatId(xid.getFormatId())
                    .putGlobalId(globalId, 0, globalId.length)
                    .putQualifier(qualifier, 0, qualifier.length);
            return Protocol.HEADER_LENGTH + age.encodedLength();
        });
    }

    static OutgoingFrame list(int request, int session, boolean isAll) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            ListBranchesEncoder list = new ListBranchesEncoder().wrapAndApplyHeader(buffer, offset, header);
            list.request(request).session(session).all((short) (isAll ? 1 : 0));
            return Protocol.HEADER_LENGTH + list.encodedLength();
        });
    }
}
