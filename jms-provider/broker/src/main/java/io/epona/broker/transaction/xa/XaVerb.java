package io.epona.broker.transaction.xa;

import static io.epona.broker.transaction.xa.XaAction.ABORT;
import static io.epona.broker.transaction.xa.XaAction.APPLY;
import static io.epona.broker.transaction.xa.XaAction.CONFIRM;
import static io.epona.broker.transaction.xa.XaAction.DECIDE;
import static io.epona.broker.transaction.xa.XaAction.DEFER;
import static io.epona.broker.transaction.xa.XaAction.DIVERT;
import static io.epona.broker.transaction.xa.XaAction.FOLLOW;
import static io.epona.broker.transaction.xa.XaAction.FORCE_APPLY;
import static io.epona.broker.transaction.xa.XaAction.FORCE_UNDO;
import static io.epona.broker.transaction.xa.XaAction.ONE_PHASE;
import static io.epona.broker.transaction.xa.XaAction.PUBLISH;
import static io.epona.broker.transaction.xa.XaAction.REJECT;
import static io.epona.broker.transaction.xa.XaAction.REPORT_ABORT;
import static io.epona.broker.transaction.xa.XaAction.SHARD_VOTE;
import static io.epona.broker.transaction.xa.XaAction.UNDO;
import static io.epona.broker.transaction.xa.XaAction.VOTE;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import java.util.List;

/**
 * The requests that prepare or complete a branch, and the table of what each does in each role and state. The first
 * four columns are plain XA, the states of a {@linkplain XaRole#MANAGED managed} branch: active, rolled back, prepared,
 * committing. The last two are a coordinator and a participant, which are always prepared.
 */
enum XaVerb {
    PREPARE(VOTE, REPORT_ABORT, CONFIRM, CONFIRM, CONFIRM, CONFIRM),
    COMMIT_ONE_PHASE(ONE_PHASE, REPORT_ABORT, REJECT, REJECT, REJECT, REJECT),
    COMMIT(REJECT, REPORT_ABORT, APPLY, APPLY, DEFER, DEFER),
    COMMIT_SENDS(REJECT, REJECT, PUBLISH, PUBLISH, REJECT, REJECT),
    /**
     * A transaction manager sees a cross-shard transaction as a one-phase commit, and can roll back only its
     * coordinator.
     */
    ROLLBACK(UNDO, UNDO, UNDO, UNDO, UNDO, DEFER),
    FORGET(REJECT, REJECT, REJECT, REJECT, REJECT, REJECT),
    /** Published sends cannot be diverted, and neither can those of a cross-shard transaction on its other shards. */
    DEAD_LETTER(REJECT, REJECT, DIVERT, REJECT, REJECT, REJECT),
    OPERATOR_COMMIT(REJECT, REJECT, FORCE_APPLY, FORCE_APPLY, FORCE_APPLY, FORCE_APPLY),
    OPERATOR_ROLLBACK(ABORT, ABORT, FORCE_UNDO, FORCE_UNDO, FORCE_UNDO, FORCE_UNDO),

    // These requests name the shards of a cross-shard transaction.
    SHARD_PREPARE(SHARD_VOTE, REPORT_ABORT, CONFIRM, CONFIRM, CONFIRM, CONFIRM),
    SHARD_COMMIT(REJECT, REPORT_ABORT, APPLY, APPLY, DECIDE, FOLLOW),
    SHARD_ROLLBACK(UNDO, UNDO, UNDO, UNDO, UNDO, UNDO);

    private final List<XaAction> actions;

    XaVerb(
            XaAction active,
            XaAction rolledBack,
            XaAction prepared,
            XaAction committing,
            XaAction coordinator,
            XaAction participant) {
        actions = List.of(active, rolledBack, prepared, committing, coordinator, participant);
    }

    /**
     * A request that names other shards than its branch was prepared with counts as a transaction manager's.
     *
     * @param branch null if it is completed or unknown
     */
    static XaVerb of(XaCompleteRequest request, XaBranch branch) {
        boolean isOfShards =
                branch != null && branch.isCrossShard() ? request.shards() == branch.shards() : request.isCrossShard();
        XaVerb commit = isOfShards ? SHARD_COMMIT : COMMIT;
        return switch (request.verb()) {
            case PREPARE -> isOfShards ? SHARD_PREPARE : PREPARE;
            case COMMIT_ONE_PHASE -> COMMIT_ONE_PHASE;
            case COMMIT -> request.isSendsOnly() && branch != null ? COMMIT_SENDS : commit;
            case ROLLBACK -> isOfShards ? SHARD_ROLLBACK : ROLLBACK;
            case FORGET -> FORGET;
            case DEAD_LETTER -> DEAD_LETTER;
            case OPERATOR_COMMIT -> OPERATOR_COMMIT;
            case OPERATOR_ROLLBACK -> OPERATOR_ROLLBACK;
            case NULL_VAL ->
                throw new ProtocolViolationException(
                        ErrorCode.MALFORMED_FRAME, "unknown XA verb: verb=" + request.verb());
        };
    }

    XaAction actionFor(XaRole role, XaBranch.XaBranchState state) {
        int column = switch (role) {
            case MANAGED ->
                switch (state) {
                    case ACTIVE -> 0;
                    case ROLLED_BACK -> 1;
                    case PREPARED -> 2;
                    case COMMITTING -> 3;
                };
            case COORDINATOR -> 4;
            case PARTICIPANT -> 5;
        };
        return actions.get(column);
    }

    /** The response where the verb is illegal. */
    XaBranchResult rejection(BranchXid xid) {
        String reason = switch (this) {
            case COMMIT_ONE_PHASE -> "branch is prepared";
            case COMMIT_SENDS -> "branch is not prepared by a transaction manager";
            case FORGET -> "branch is not completed";
            case DEAD_LETTER -> "branch awaits no transaction manager's decision, or has consumed messages";
            default -> "branch is not prepared";
        };
        return XaBranchResult.protocol(reason + ": xid=" + xid);
    }
}
