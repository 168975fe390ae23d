package io.epona.cluster.net;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.protocol.transport.HostAddressCache;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides whether the node that responds at a member's address is that member. Addresses are reused, and a name server
 * can be late, so an address proves nothing. Thread-safe.
 */
public final class ClusterIdentity {
    private final NodeSettings settings;
    private volatile LongSupplier clusterId = () -> 0;
    private volatile BooleanSupplier isStamping = () -> false;

    /** Who has responded. Only a member's response counts. */
    public enum Responder {
        MEMBER(""),
        /** Another member of this cluster, which has taken over the address. */
        OTHER_MEMBER("a member's name leads to another node; the name server is late, or two nodes have one number"),
        /** A node that is configured as this member, but whose directory is of another cluster than this node's. */
        OTHER_DIRECTORY(
                "a member and this node have the data of different clusters; check the data directories of both"),
        /** A node of another cluster. */
        STRANGER("a node of another cluster responds at a member's address; the member counts as missing");

        private final String problem;

        Responder(String problem) {
            this.problem = problem;
        }

        /** For the log. */
        public String problem() {
            return problem;
        }
    }

    ClusterIdentity(NodeSettings settings) {
        this.settings = settings;
    }

    /**
     * Sets the sources of this node's identity.
     *
     * @param id is 0 while it is not known
     * @param canAllReadStamps whether the active effects version has stamped consensus messages
     */
    public void follow(LongSupplier id, BooleanSupplier canAllReadStamps) {
        clusterId = id;
        isStamping = canAllReadStamps;
    }

    /** 0 while it is not known. */
    public long clusterId() {
        return clusterId.getAsLong();
    }

    /** Whether this node's consensus messages carry the {@link #clusterId}. */
    public boolean isStamping() {
        return isStamping.getAsBoolean();
    }

    /**
     * Whether a node is of this cluster. If only one of the two knows its cluster's id, the other may be empty or new,
     * and the addresses decide. If neither does, differing lists are wrong settings, which the admission reports.
     *
     * @param called the address at which it has responded
     * @param addresses those that it has for its cluster's members
     */
    public boolean isOfThisCluster(MemberEndpoints called, long otherId, List<MemberEndpoints> addresses) {
        long ownId = clusterId();
        return ownId == otherId
                || (ownId == 0 || otherId == 0) && (addresses.contains(called) || addresses.contains(settings.own()));
    }

    /**
     * Recognizes a node by its report.
     *
     * @param called the address at which it has responded
     * @param description its member list, in Aeron's form
     */
    public Responder recognize(MemberEndpoints called, int node, long otherId, String description) {
        boolean hasSameList = description.equals(settings.describe());
        List<MemberEndpoints> members = settings.members();
        if (!isOfThisCluster(called, otherId, hasSameList ? members : addressesIn(description))) {
            return hasSameList ? Responder.OTHER_DIRECTORY : Responder.STRANGER;
        } else if (otherId == 0 && clusterId() != 0 && !hasSameList && !hasNumber(called, node)) {
            // An empty node of any cluster has its own address in its list.
            return Responder.STRANGER;
        }
        // Only a name can lag behind an address. Otherwise two nodes have one number, which the admission reports.
        boolean isLate = hasSameList
                && members.contains(called)
                && members.indexOf(called) != node
                && !HostAddressCache.isAddress(called.host());
        return isLate ? Responder.OTHER_MEMBER : Responder.MEMBER;
    }

    /**
     * Whether this node knows an address under this number. A key is filed under its sender's number, so any other
     * responder's would replace that of a member.
     */
    public boolean hasNumber(MemberEndpoints address, int node) {
        Membership current = settings.membership().current();
        return Stream.of(settings.memberList(current), current.members(), current.target())
                .anyMatch(list -> list.addresses().indexOf(address) == node);
    }

    private static List<MemberEndpoints> addressesIn(String description) {
        try {
            return MemberList.ofDescription(description).addresses();
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }
}
