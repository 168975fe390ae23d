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

/** The XA branch of a batch at one broker. Its global id is the flow's name there, followed by the id of the batch. */
record BatchBranch(Xid xid, String flow, String batch) {
    private static final int BATCH_LENGTH = 32;
    private static final byte[] SOURCE = {0};
    private static final byte TARGET = 1;

    static String newBatch() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    static Xid sourceXid(String flow, String batch) {
        return xidOf(XidFormat.BRIDGE.id(), flow + batch, SOURCE);
    }

    static Xid targetXid(String flow, String batch, int attempt) {
        byte[] qualifier = ByteBuffer.allocate(1 + Integer.BYTES)
                .put(TARGET)
                .putInt(attempt)
                .array();
        return xidOf(XidFormat.BRIDGE.id(), flow + batch, qualifier);
    }

    private static Xid xidOf(int format, String globalId, byte[] qualifier) {
        return BranchXid.of(format, globalId.getBytes(StandardCharsets.US_ASCII), qualifier);
    }

    /** Lists the prepared branches of all flows on one side. Source and target may be the same broker. */
    static List<BatchBranch> prepared(ProviderSession connection, boolean isSource) throws XAException {
        return Stream.ofNullable(connection.resource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .flatMap(Stream::of)
                .filter(xid -> isOfBridge(xid) && isAtSource(xid) == isSource)
                .map(BatchBranch::of)
                .toList();
    }

    private static BatchBranch of(Xid xid) {
        String globalId = new String(xid.getGlobalTransactionId(), StandardCharsets.US_ASCII);
        int split = Math.max(0, globalId.length() - BATCH_LENGTH);
        return new BatchBranch(xid, globalId.substring(0, split), globalId.substring(split));
    }

    private static boolean isOfBridge(Xid xid) {
        return xid.getFormatId() == XidFormat.BRIDGE.id() || xid.getFormatId() == XidFormat.LEGACY_BRIDGE.id();
    }

    /** Whether any flow has begun the branch at its source. */
    static boolean isAtSource(Xid xid) {
        return isOfBridge(xid) && Arrays.equals(xid.getBranchQualifier(), SOURCE);
    }

    boolean isOf(String name) {
        return flow.equals(name);
    }

    boolean hasSameBatch(BatchBranch other) {
        return batch.equals(other.batch);
    }

    /** The branch that this one's batch has at a source, if the flow has that name there. */
    Xid atSource(String name) {
        return xidOf(xid.getFormatId(), name + batch, SOURCE);
    }
}
