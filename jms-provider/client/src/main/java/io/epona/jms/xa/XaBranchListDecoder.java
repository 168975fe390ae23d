package io.epona.jms.xa;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchState;
import io.epona.protocol.wire.BranchesListedDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Decodes the broker's list of XA branches. */
public final class XaBranchListDecoder {
    private XaBranchListDecoder() {}

    public static List<XaBranchInfo> decode(BranchesListedDecoder frame) {
        List<XaBranchInfo> branches = new ArrayList<>();
        for (BranchesListedDecoder.BranchesDecoder each : frame.branches()) {
            branches.add(decode(each));
        }
        return branches;
    }

    private static XaBranchInfo decode(BranchesListedDecoder.BranchesDecoder each) {
        BranchState state = each.state();
        long startedMs = each.startedMs();
        long preparedMs = each.preparedMs();
        long timeoutMs = each.timeoutMs();
        long sent = each.sent();
        long consumed = each.consumed();
        boolean isCommitting = each.committing() == 1;
        UUID connection = new UUID(each.connectionIdHigh(), each.connectionIdLow());
        int formatId = each.formatId();
        byte[] globalId = new byte[each.globalIdLength()];
        each.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[each.qualifierLength()];
        each.getQualifier(qualifier, 0, qualifier.length);
        return new XaBranchInfo(
                BranchXid.of(formatId, globalId, qualifier),
                state,
                startedMs,
                preparedMs,
                timeoutMs,
                sent,
                consumed,
                isCommitting,
                connection,
                each.clientId());
    }
}
