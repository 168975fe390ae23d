/**
 * A node's participation in its cluster. {@code NodeLifecycle} is the state machine, which {@code LifecycleRunner} or a
 * simulation runs. {@code ClusterJoinCoordinator} decides when the node may start, after {@code ClusterBootstrap} or
 * {@code Resync} has copied data if needed; {@code ClusterParticipation} then runs Raft and applies committed entries
 * to the broker.
 *
 * <p>{@code MemberChangeAgent} changes the members online by the {@code MemberChangeRule}, under which a new machine is
 * a learner until {@code ReplicationEvidence} shows that it replicates. {@code MemberListRule} guards the offline
 * change.
 */
package io.epona.cluster.membership;
