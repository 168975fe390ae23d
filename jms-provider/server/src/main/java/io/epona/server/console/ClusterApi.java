package io.epona.server.console;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.server.cluster.LeadershipTransferResult;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.monitor.ClusterStatusRow;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.Optional;

/** The API handlers for the cluster's status and leadership transfer. */
final class ClusterApi {
    HttpHandlerResponse status(HttpHandlerRequest request) throws HttpException {
        return HttpHandlerResponse.json(ClusterStatusRow.of(request.cluster()));
    }

    /** Responds once another node is the leader. */
    HttpHandlerResponse stepDown(HttpHandlerRequest request) throws HttpException, JMSException {
        EponaAdmin admin = request.connection().admin();
        ClusterView.Member former = request.cluster().self();
        try {
            admin.stepDown(former.term());
        } catch (JMSException e) {
            if (ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())) {
                throw new HttpException(HttpException.CONFLICT, e.getMessage());
            }
            throw e;
        }
        LeadershipTransferResult succession = LeadershipTransferResult.await(
                        former,
                        () -> Optional.of(request.cluster()),
                        Duration.ofMillis(LeadershipTransferResult.TIMEOUT_MS))
                .orElseThrow(() -> new HttpException(
                        HttpException.UNAVAILABLE,
                        "leader stepped down, but no new leader is known yet: waitedMs="
                                + LeadershipTransferResult.TIMEOUT_MS));
        Optional<String> failure = succession.failure();
        if (failure.isPresent()) {
            throw new HttpException(HttpException.CONFLICT, failure.get());
        }
        return HttpHandlerResponse.json(succession.summary());
    }
}
