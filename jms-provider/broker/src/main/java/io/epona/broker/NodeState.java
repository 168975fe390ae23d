package io.epona.broker;

import io.epona.broker.replica.LeaderFollowerStateMachine;
import io.epona.broker.security.reload.FollowerAccessControl;
import io.epona.broker.site.LocalSite;
import io.epona.protocol.tls.ReloadingSslContext;
import java.util.Optional;

/**
 * The state that the successive brokers of a {@link BrokerNode} share. It keeps the last valid users and certificate,
 * so that a node can become the leader, or its site the primary, after their files have become unusable.
 *
 * @param cluster empty for a single broker
 * @param site empty without a second site
 * @param tls null without TLS
 */
record NodeState(
        Optional<LeaderFollowerStateMachine> cluster,
        Optional<LocalSite> site,
        FollowerAccessControl users,
        ReloadingSslContext tls,
        ClientPortProbe ports) {}
