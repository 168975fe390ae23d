package io.epona.ra.outbound;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * The {@code isSameRM} of every XA resource that the adapter hands out.
 *
 * <p>It must be symmetric. Otherwise: 1. Narayana's recovery scans one broker through a pool and through a bean. 2. It
 * keeps a record for each, and replaces one with the other in every pass. 3. An orphaned branch never looks old enough
 * to be rolled back.
 */
public final class ResourceManagerComparison {
    private ResourceManagerComparison() {}

    /**
     * Whether two resources belong to the same broker. The other one may have any number of wrappers, of the adapter
     * and of the server. Only they can reach what they wrap, so it is asked in turn. The client's resource never asks
     * back, which ends the recursion; for the same reason, the adapter never hands it out unwrapped.
     *
     * @param own the client's resource, or one of the adapter's wrappers around it
     */
    public static boolean isSame(XAResource own, XAResource other) {
        try {
            return other != null && (own.isSameRM(other) || other.isSameRM(own));
        } catch (XAException e) {
            // Epona's resources do not throw, so this is another resource manager.
            return false;
        }
    }
}
