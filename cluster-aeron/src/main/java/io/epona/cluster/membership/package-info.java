/**
 * A node's participation in its cluster. {@code ClusterJoinCoordinator} decides when it may start and resyncs it first
 * if needed; {@code ClusterParticipation} then runs Raft and applies committed entries to the broker. {@code
 * MemberListRule} makes a change of the member list safe.
 */
package io.epona.cluster.membership;
