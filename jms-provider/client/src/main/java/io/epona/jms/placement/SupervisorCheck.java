package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.SupervisorState;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the supervisors of a new shard and of the existing ones can authenticate to each other's brokers. For one
 * thread; methods block.
 */
final class SupervisorCheck {
    /** How long to wait for a supervisor's login, before which it may have to finish its current step. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long ID_LIMIT = 1L << 59;

    private final ShardMapEditor waits;
    private final long id;
    private final Findings findings;

    /** @param id random and positive */
    SupervisorCheck(ShardMapEditor waits, long id, Findings findings) {
        this.waits = waits;
        this.id = id % ID_LIMIT;
        this.findings = findings;
    }

    /**
     * Fails if a supervisor has settings that do not work, and warns of one that has none.
     *
     * @param members the existing shards, by address
     */
    void run(Map<String, AdminSession> members, AdminSession joiner, String address) throws JMSException {
        List<String> all = new ArrayList<>(members.keySet());
        all.add(address);
        check(joiner, address, all);
        for (Map.Entry<String, AdminSession> member : members.entrySet()) {
            check(member.getValue(), member.getKey(), List.of(member.getKey(), address));
        }
    }

    private void check(AdminSession broker, String from, List<String> addresses) throws JMSException {
        for (String to : addresses) {
            long startNs = waits.nowNs();
            waits.await(
                    "a supervisor is logging in",
                    () -> result(broker, to).equals(SupervisorState.CONNECTING) && waits.nowNs() - startNs < TIMEOUT_NS
                            ? List.of("from=" + from + " to=" + to)
                            : List.of());
            SupervisorState result = result(broker, to);
            if (result.kind() == SupervisorState.Kind.FAILED) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE,
                        "a supervisor cannot log in, correct its shards.* settings: from=" + from + " to=" + to + " ("
                                + result.cause() + ")");
            } else if (!result.isConnected()) {
                findings.warn(
                        "shard has no working supervisor, so commits may need a client to settle",
                        "address=" + from + " state=" + result);
                return;
            }
        }
    }

    private SupervisorState result(AdminSession broker, String to) throws JMSException {
        return SupervisorState.parse(broker.session()
                .administration()
                .firstRow(ReportType.SHARD, ShardRow.CHECK + id + " " + to)
                .orElseThrow()
                .supervisor());
    }
}
