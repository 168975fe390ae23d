package io.epona.server.console;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.server.cluster.LeadershipTransfer;
import io.epona.server.http.HandlerRequest;
import io.epona.server.http.HandlerResponse;
import io.epona.server.http.HttpException;
import io.epona.server.monitor.ClusterFields;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.Optional;

/** The API handlers for the cluster's status and leadership transfer. */
final class ClusterApi {
    HandlerResponse status(HandlerRequest request) throws HttpException {
        return HandlerResponse.json(ClusterFields.of(request.cluster()));
    }

    /** Responds once another node is the leader. */
    HandlerResponse stepDown(HandlerRequest request) throws HttpException, JMSException {
        EponaAdmin admin = request.login().admin();
        ClusterView.Member former = request.cluster().self();
        try {
            admin.stepDown(former.term());
        } catch (JMSException e) {
            if (ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())) {
                throw new HttpException(HttpException.CONFLICT, e.getMessage());
            }
            throw e;
        }
        LeadershipTransfer succession = LeadershipTransfer.await(
                        former, () -> Optional.of(request.cluster()), Duration.ofMillis(LeadershipTransfer.TIMEOUT_MS))
                .orElseThrow(() -> new HttpException(
                        HttpException.UNAVAILABLE,
                        "leader stepped down, but no new leader is known yet: waitedMs="
                                + LeadershipTransfer.TIMEOUT_MS));
        Optional<String> failure = succession.failure();
        if (failure.isPresent()) {
            throw new HttpException(HttpException.CONFLICT, failure.get());
        }
        return HandlerResponse.json(succession.fields());
    }
}
