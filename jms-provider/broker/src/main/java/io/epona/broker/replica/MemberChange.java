package io.epona.broker.replica;

/**
 * The state of a change of a cluster's members. The lists have the form of {@code cluster.members}.
 *
 * @param version grows with each step; 0 if no change was ever begun
 * @param target the members when the change is complete; equal to them if none is under way
 * @param waitReason what the leader waits for; empty if for nothing, or on a follower
 */
public record MemberChange(long version, String members, String target, String waitReason) {}
