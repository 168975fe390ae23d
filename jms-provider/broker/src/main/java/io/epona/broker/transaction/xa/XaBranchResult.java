package io.epona.broker.transaction.xa;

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

    /** A transaction manager that retries a decision takes this code to mean that nothing is left to do. */
    static final XaBranchResult NO_OUTCOME = new XaBranchResult(
            XAException.XAER_NOTA,
            ErrorCode.OUTCOME_UNKNOWN.label() + " no such branch: it has never existed, or its outcome is forgotten");

    /** For a one-phase commit, whose outcome no transaction manager has logged. */
    static final XaBranchResult HAZARD = new XaBranchResult(
            XAException.XA_HEURHAZ,
            ErrorCode.OUTCOME_UNKNOWN.label() + " outcome is unknown: the broker no longer remembers the branch");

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
