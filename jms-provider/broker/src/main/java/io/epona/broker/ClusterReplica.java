package io.epona.broker;

import io.epona.broker.replica.LeaderFollowerStateMachine;
import io.epona.broker.security.reload.FollowerAccessControl;
import io.epona.protocol.tls.ReloadingSslContext;

/**
 * The state that the successive brokers of a {@link BrokerNode} share. It keeps the last valid users and certificate, so that
 * a node can become the leader after their files have become unusable.
 *
 * @param tls null without TLS
 */
record ClusterReplica(LeaderFollowerStateMachine stateMachine, FollowerAccessControl users, ReloadingSslContext tls) {}
