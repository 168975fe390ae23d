package io.epona.jms.xa;

/**
 * The part that began an XA branch without awaiting the broker. The broker has not confirmed that the Xid is unused, so
 * requests identify the branch by this part, too.
 */
record FirstXaBranchPart(long producerId, int number) {
    /** For a branch whose start was awaited. */
    static final FirstXaBranchPart NONE = new FirstXaBranchPart(0, 0);

    boolean isPresent() {
        return number != 0;
    }
}
