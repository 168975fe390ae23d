package io.epona.broker.session;

import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchAccess;
import io.epona.broker.transaction.xa.XaBranchResult;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.broker.transaction.xa.XaCompleteRequest;
import io.epona.broker.transaction.xa.XaVerbDispatcher;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.XidFormat;
import java.nio.charset.StandardCharsets;
import javax.transaction.xa.XAException;

/**
 * Decides who may list, join and complete an XA branch: the users of its sessions, a user who may use all its
 * destinations, and an administrator. The first keep their branch when the permissions change, since a transaction
 * manager takes a branch that is not listed for complete. Event loop only.
 */
final class XaBranchAuthorizer {
    private final XaBranchStore store;
    private final XaVerbDispatcher dispatcher;

    XaBranchAuthorizer(XaBranchStore store, XaVerbDispatcher dispatcher) {
        this.store = store;
        this.dispatcher = dispatcher;
    }

    /** The queue of a checked transaction's group. */
    static PermissionScope checkQueueOf(BranchXid xid) {
        return PermissionScope.queue(
                TransactionStatusCheckProtocol.queueOf(new String(xid.getBranchQualifier(), StandardCharsets.UTF_8)));
    }

    boolean mayList(BrokerConnection connection, BranchXid xid) {
        return isAllowed(connection, xid, false);
    }

    /**
     * Returns the response if the client may not join an active branch, and otherwise null.
     *
     * @param isEarly whether the client has named the branch's first part
     */
    XaBranchResult checkJoin(BrokerConnection connection, XaBranch branch, boolean isEarly) {
        // An older client lets the sessions of different users share a branch.
        boolean sharesBranches = connection.protocolVersion() < Protocol.BRANCH_PER_USER_VERSION;
        return sharesBranches && isEarly || isAllowed(connection, branch.xid(), sharesBranches)
                ? null
                : refuse(connection, branch.xid(), XAException.XAER_RMERR);
    }

    /** Returns the response if the client may not prepare, complete or forget a branch, and otherwise null. */
    XaBranchResult checkCompletion(BrokerConnection connection, XaCompleteRequest request) {
        BranchXid xid = request.xid();
        XaBranch branch = store.find(xid);
        boolean isPrepared = branch != null && branch.isPrepared();
        // The client means its own branch, whose start was rejected. The request does not affect this one.
        boolean isForOther = request.firstPart() != null && branch != null && !branch.beganWith(request.firstPart());
        // Recovery finds a branch on one shard, and completes it on all. Only RMFAIL makes every manager keep its log.
        return isForOther || isPrepared && XidFormat.isChecked(xid) || isAllowed(connection, xid, isPrepared)
                ? null
                : refuse(connection, xid, XAException.XAER_RMFAIL);
    }

    /** @param isXidEnough whether to allow a branch that has only temporary destinations, or none */
    private boolean isAllowed(BrokerConnection connection, BranchXid xid, boolean isXidEnough) {
        ConnectionAuthorizer authorizer = connection.authorizer();
        XaBranch branch = store.find(xid);
        if (branch != null && branch.users().contains(connection.userName())
                || authorizer.has(Permission.ADMINISTER, PermissionScope.BROKER)
                || XidFormat.isChecked(xid) && (branch == null || branch.isPrepared()) && isInGroup(authorizer, xid)) {
            return true;
        }
        XaBranchAccess access = dispatcher.accessOf(xid);
        if (access == null || access.users().contains(connection.userName())) {
            return true;
        } else if (access.needs().isEmpty()) {
            return isXidEnough || access.users().isEmpty() || !authorizer.isRestricted();
        }
        // A branch without users may be from an earlier build, which let a general rule open every dead-letter queue.
        return access.isMetBy(need -> access.users().isEmpty()
                ? authorizer.hasIgnoringSources(need.permission(), need.scope())
                : authorizer.has(need.permission(), need.scope()));
    }

    private static boolean isInGroup(ConnectionAuthorizer authorizer, BranchXid xid) {
        PermissionScope queue = checkQueueOf(xid);
        return authorizer.has(Permission.SEND, queue) || authorizer.has(Permission.RECEIVE, queue);
    }

    /** Names no destination, because the client must not learn what the branch contains. */
    private static XaBranchResult refuse(BrokerConnection connection, BranchXid xid, int code) {
        connection.authorizer().auditBranchDenial(xid);
        return new XaBranchResult(
                code,
                ErrorCode.NOT_AUTHORIZED.label() + " not allowed, the branch is another user's: user="
                        + connection.authorizer().userName() + " xid=" + xid);
    }
}
