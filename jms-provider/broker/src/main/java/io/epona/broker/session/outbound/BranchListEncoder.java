package io.epona.broker.session.outbound;

import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchesListedEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.transaction.xa.Xid;
import org.agrona.MutableDirectBuffer;

/** Encodes listings of XA branches. */
final class BranchListEncoder {
    private static final int HEADER = Protocol.HEADER_LENGTH;
    private static final int EMPTY_LIST_LENGTH =
            HEADER + BranchesListedEncoder.BLOCK_LENGTH + BranchesListedEncoder.BranchesEncoder.HEADER_SIZE;
    private static final byte[] NOTHING = {};
    private static final int LENGTH_FIELDS = BranchesListedEncoder.BranchesEncoder.globalIdHeaderLength()
            + BranchesListedEncoder.BranchesEncoder.qualifierHeaderLength()
            + BranchesListedEncoder.BranchesEncoder.clientIdHeaderLength();
    /** The maximum encoded size of one branch, excluding its client id. */
    private static final int LISTED_LENGTH = BranchesListedEncoder.BranchesEncoder.sbeBlockLength()
            + LENGTH_FIELDS
            + Xid.MAXGTRIDSIZE
            + Xid.MAXBQUALSIZE;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final BranchesListedEncoder listed = new BranchesListedEncoder();

    /** Recovery needs every branch but no client id, so the ids that do not fit the frame are left empty. */
    void list(ClientSocket socket, long request, long session, List<BranchListingRow> branches) {
        int length = EMPTY_LIST_LENGTH + branches.size() * LISTED_LENGTH;
        int namedCount = 0;
        for (BranchListingRow each : branches) {
            int idLength = clientId(each).length;
            if (length + idLength > Protocol.MAX_FRAME_LENGTH) {
                break;
            }
            length += idLength;
            namedCount++;
        }
        MutableDirectBuffer buffer = socket.begin(length);
        BranchesListedEncoder.BranchesEncoder group = listed.wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .session(session)
                .branchesCount(branches.size());
        for (int i = 0; i < branches.size(); i++) {
            BranchListingRow each = branches.get(i);
            put(group.next(), each, i < namedCount ? clientId(each) : NOTHING);
        }
        socket.end(HEADER + listed.encodedLength());
    }

    private static byte[] clientId(BranchListingRow listed) {
        return listed.branch() == null
                ? NOTHING
                : listed.branch().origin().clientId().getBytes(StandardCharsets.UTF_8);
    }

    private static void put(BranchesListedEncoder.BranchesEncoder group, BranchListingRow each, byte[] clientId) {
        XaBranch branch = each.branch();
        byte[] globalId = each.xid().getGlobalTransactionId();
        byte[] qualifier = each.xid().getBranchQualifier();

        group.state(each.state())
                .startedMs(branch == null ? 0 : branch.origin().startedMs())
                .preparedMs(branch == null ? each.completedMs() : branch.preparedMs())
                .timeoutMs(branch == null ? 0 : branch.timeoutMs())
                .sent(branch == null ? 0 : branch.work().sentCount())
                .consumed(branch == null ? 0 : branch.work().consumedCount())
                .connectionIdHigh(
                        branch == null ? 0 : branch.origin().connection().high())
                .connectionIdLow(
                        branch == null ? 0 : branch.origin().connection().low())
                .committing((short) (branch != null && branch.isCommitting() ? 1 : 0))
                .formatId(each.xid().getFormatId())
                .putGlobalId(globalId, 0, globalId.length)
                .putQualifier(qualifier, 0, qualifier.length)
                .putClientId(clientId, 0, clientId.length);
    }
}
