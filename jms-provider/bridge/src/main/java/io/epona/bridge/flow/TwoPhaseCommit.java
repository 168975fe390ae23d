package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import io.epona.protocol.BranchXid;
import io.epona.protocol.XidFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * XA without a log. The source is prepared first and committed first, so the brokers' own records hold the decision: a
 * batch commits if it is prepared at the target, and otherwise rolls back.
 *
 * <p>The flow's client id ensures that no earlier connection can still prepare a branch. Confined to the flow's thread.
 */
final class TwoPhaseCommit implements CommitProtocol {
    private static final int FORMAT_ID = XidFormat.BRIDGE.id();
    private static final byte[] SOURCE = {0};
    private static final byte TARGET = 1;

    private final String flowId;
    private byte[] globalId;
    private Xid sourceXid;
    private Xid targetXid;
    private int attempt;
    private boolean isSourceOpen;
    private boolean hasSourceWork;
    private boolean hasTargetWork;

    TwoPhaseCommit(String flowId) {
        this.flowId = flowId;
    }

    @Override
    public void recover(ProviderSession source, ProviderSession target) throws XAException {
        List<Xid> decided = prepared(target, false);
        for (Xid xid : prepared(source, true)) {
            if (decided.stream()
                    .anyMatch(each -> Arrays.equals(each.getGlobalTransactionId(), xid.getGlobalTransactionId()))) {
                source.resource().commit(xid, false);
            } else {
                source.resource().rollback(xid);
            }
        }
        for (Xid xid : decided) {
            target.resource().commit(xid, false);
        }
    }

    /** Source and target may be the same broker. */
    private List<Xid> prepared(ProviderSession connection, boolean isSource) throws XAException {
        Xid[] all = connection.resource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
        return Stream.ofNullable(all)
                .flatMap(Stream::of)
                .filter(xid -> isOfBridge(xid)
                        && new String(xid.getGlobalTransactionId(), StandardCharsets.US_ASCII).startsWith(flowId)
                        && Arrays.equals(xid.getBranchQualifier(), SOURCE) == isSource)
                .toList();
    }

    private static boolean isOfBridge(Xid xid) {
        return xid.getFormatId() == FORMAT_ID || xid.getFormatId() == XidFormat.LEGACY_BRIDGE.id();
    }

    /** Whether any flow has begun the branch at its source. */
    static boolean isSourceBranch(Xid xid) {
        return isOfBridge(xid) && Arrays.equals(xid.getBranchQualifier(), SOURCE);
    }

    @Override
    public void beginBatch() {
        globalId = (flowId + UUID.randomUUID().toString().replace("-", "")).getBytes(StandardCharsets.US_ASCII);
        sourceXid = BranchXid.of(FORMAT_ID, globalId, SOURCE);
        attempt = 0;
    }

    @Override
    public void beginSource(ProviderSession source) throws XAException {
        source.resource().start(sourceXid, XAResource.TMNOFLAGS);
        isSourceOpen = true;
    }

    @Override
    public void checkSourceActive(ProviderSession source) throws XAException {
        source.resource().end(sourceXid, XAResource.TMSUSPEND);
        source.resource().start(sourceXid, XAResource.TMRESUME);
    }

    @Override
    public void abortSource(ProviderSession source) throws XAException {
        if (isSourceOpen) {
            isSourceOpen = false;
            source.resource().end(sourceXid, XAResource.TMSUCCESS);
            source.resource().rollback(sourceXid);
        }
    }

    @Override
    public void beginTarget(ProviderSession target) throws XAException {
        if (attempt++ > 0) {
            // An earlier attempt may be prepared although it failed.
            for (Xid xid : prepared(target, false)) {
                target.resource().rollback(xid);
            }
        }
        targetXid = BranchXid.of(
                FORMAT_ID,
                globalId,
                ByteBuffer.allocate(1 + Integer.BYTES)
                        .put(TARGET)
                        .putInt(attempt)
                        .array());
        target.resource().start(targetXid, XAResource.TMNOFLAGS);
    }

    @Override
    public void prepareSource(ProviderSession source) throws XAException {
        isSourceOpen = false;
        hasSourceWork = prepare(source, sourceXid);
    }

    @Override
    public void rollbackSource(ProviderSession source) throws XAException {
        if (hasSourceWork) {
            source.resource().rollback(sourceXid);
        }
    }

    @Override
    public void checkSource(ProviderSession source) throws XAException {
        if (hasSourceWork
                && prepared(source, true).stream()
                        .noneMatch(xid -> Arrays.equals(xid.getGlobalTransactionId(), globalId))) {
            throw new XAException(XAException.XAER_NOTA);
        }
    }

    @Override
    public void secureTarget(ProviderSession target) throws XAException {
        hasTargetWork = prepare(target, targetXid);
    }

    private static boolean prepare(ProviderSession connection, Xid xid) throws XAException {
        connection.resource().end(xid, XAResource.TMSUCCESS);
        return connection.resource().prepare(xid) == XAResource.XA_OK;
    }

    @Override
    public void commit(ProviderSession source, ProviderSession target) throws XAException {
        if (hasSourceWork) {
            source.resource().commit(sourceXid, false);
        }
        if (hasTargetWork) {
            target.resource().commit(targetXid, false);
        }
    }
}
