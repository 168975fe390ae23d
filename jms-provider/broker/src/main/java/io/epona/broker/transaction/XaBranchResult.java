package io.epona.broker.transaction;

import io.epona.protocol.ErrorCode;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * The response to an XA request.
 *
 * @param code an {@link XAException} code, {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}
 * @param text a human-readable explanation; empty on success
 */
public record XaBranchResult(int code, String text) {
    static final XaBranchResult OK = new XaBranchResult(XAResource.XA_OK, "");
    static final XaBranchResult READ_ONLY = new XaBranchResult(XAResource.XA_RDONLY, "");
    static final XaBranchResult UNKNOWN = new XaBranchResult(XAException.XAER_NOTA, "no such branch");

    public static XaBranchResult protocol(String text) {
        return new XaBranchResult(XAException.XAER_PROTO, text);
    }

    static XaBranchResult rolledBack(ErrorCode code, String text) {
        return new XaBranchResult(XAException.XA_RBROLLBACK, code.label() + " " + text);
    }

    /** Reports why a branch was rolled back. */
    static XaBranchResult rolledBack(XaBranch branch) {
        return new XaBranchResult(branch.rollbackCode(), branch.rollbackReason());
    }
}
