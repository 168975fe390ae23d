package io.epona.jms.xa;

import io.epona.jms.errors.Backpressure;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * The broker's response to an XA request.
 *
 * @param code an {@link XAException} error code, {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}
 * @param text a human-readable reason, empty on success
 */
public record XaResponse(int code, String text) {
    static final XaResponse OK = new XaResponse(XAResource.XA_OK, "");

    public static XAException failure(int code, String text) {
        Backpressure.onXaError(code, text);
        XAException failure = new XAException(text);
        failure.errorCode = code;
        return failure;
    }

    boolean isSuccess() {
        return code == XAResource.XA_OK || code == XAResource.XA_RDONLY;
    }

    /** @throws XAException with this code, unless the request succeeded */
    public void check() throws XAException {
        if (!isSuccess()) {
            throw failure(code, text);
        }
    }

    /** The response for a branch that may or may not have committed in one phase. */
    public static XaResponse hazard(BranchXid xid) {
        return new XaResponse(
                XAException.XA_HEURHAZ,
                ErrorCode.OUTCOME_UNKNOWN.label()
                        + " outcome is unknown: the broker no longer remembers the branch: xid=" + xid);
    }

    /** The response for a commit that a forced promotion has interrupted. */
    static XaResponse ofLostSite(BranchXid xid) {
        return new XaResponse(
                XAException.XA_HEURHAZ,
                ErrorCode.OUTCOME_UNKNOWN.label()
                        + " outcome is unknown: the branch was prepared at a site that a forced promotion has replaced: xid="
                        + xid);
    }

    boolean isRolledBack() {
        return code >= XAException.XA_RBBASE || code == XAException.XA_HEURRB;
    }

    /** Whether the broker has neither the branch nor, unless it is a commit that a rollback found, its outcome. */
    boolean isUnknownBranch() {
        return code == XAException.XAER_NOTA || code == XAException.XA_HEURHAZ;
    }

    /** The response for a branch that was rolled back because it could not be completed. */
    public static XaResponse rolledBack(int code, String text) {
        return new XaResponse(code, ErrorCode.TRANSACTION_ROLLED_BACK.label() + " " + text);
    }

    /** The error for the start of a branch whose Xid is in use. */
    public static XAException duplicateBranch(BranchXid xid) {
        return failure(XAException.XAER_DUPID, "branch exists: xid=" + xid);
    }

    /**
     * The error for a join across processes. After a broker restart, neither would notice that the other's part is
     * missing.
     */
    public static XAException unknownJoin(BranchXid xid) {
        return failure(
                XAException.XAER_NOTA,
                "cannot join an XA branch that no session of this process has started: xid=" + xid);
    }
}
