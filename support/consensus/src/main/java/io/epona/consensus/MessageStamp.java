package io.epona.consensus;

/**
 * The reserved value of a consensus message's frame, which Aeron leaves at 0. Its low half is the version of the
 * sender's member list. Its high half is a tag of the sender's cluster, or 0 until all members can read that.
 */
final class MessageStamp {
    private MessageStamp() {}

    /** @param clusterId 0 for no tag */
    static long of(long version, long clusterId) {
        return (long) tagOf(clusterId) << Integer.SIZE | version;
    }

    /** @param clusterId the receiver's; 0 if it does not know it yet */
    static boolean matches(long stamp, long version, long clusterId) {
        int tag = (int) (stamp >>> Integer.SIZE);
        return (int) stamp == (int) version && (tag == 0 || clusterId == 0 || tag == tagOf(clusterId));
    }

    private static int tagOf(long clusterId) {
        return clusterId == 0 ? 0 : Long.hashCode(clusterId) | Integer.MIN_VALUE;
    }
}
