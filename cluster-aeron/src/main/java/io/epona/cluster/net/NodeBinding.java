package io.epona.cluster.net;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.protocol.transport.HostAddressCache;
import io.epona.protocol.transport.LocalAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * The address on which a node opens its TCP port and its five UDP ports. The others always use its member name, which
 * may lead them to another address than it leads this machine to. A node binds all addresses by itself only if it
 * requires TLS.
 *
 * @param address null unless the outcome {@link Outcome#canListen}
 * @param values the names and addresses that the outcome is about, for a message
 */
public record NodeBinding(Outcome outcome, InetAddress address, String values) {
    /** A socket of either IP version takes this as all its addresses, whereas one for IPv4 rejects {@code ::}. */
    private static final InetAddress ALL = new InetSocketAddress("0.0.0.0", 0).getAddress();

    /** The decision, with its cause and remedy if it needs an operator. */
    public enum Outcome {
        /** The node binds {@code cluster.bindAddress}, or else the address of its member name. */
        AS_NAMED("", ""),
        /** The node binds all addresses. */
        WIDENED("its member name leads to loopback, or to an address that this machine does not have", ""),
        /** The node binds loopback, where no other machine reaches it. */
        LOOPBACK_ONLY(
                "its member name leads to loopback on this machine, where other machines cannot reach it",
                "set cluster.bindAddress to this machine's address, or correct /etc/hosts"),
        /** The node cannot listen yet. */
        UNKNOWN_NAME("its host name does not resolve", "check the name, and the name server or /etc/hosts"),
        /** The node cannot listen yet. */
        MISSING_ADDRESS(
                "this machine does not have its address",
                "check cluster.node; behind NAT or published ports, set cluster.bindAddress=0.0.0.0");

        private final String cause;
        private final String remedy;

        Outcome(String cause, String remedy) {
            this.cause = cause;
            this.remedy = remedy;
        }

        public String cause() {
            return cause;
        }

        /** Empty if nothing is wrong. */
        public String remedy() {
            return remedy;
        }

        boolean canListen() {
            return this != UNKNOWN_NAME && this != MISSING_ADDRESS;
        }
    }

    /**
     * Decides for this moment. Blocks while it resolves names.
     *
     * @param configured {@code cluster.bindAddress}, or empty
     */
    public static NodeBinding of(
            String configured,
            MemberEndpoints own,
            List<MemberEndpoints> members,
            boolean isTlsRequired,
            HostAddressCache names) {
        String values = "member=" + own.text() + (configured.isEmpty() ? "" : " cluster.bindAddress=" + configured);
        InetAddress address;
        try {
            // Aeron resolves the member name even if the node binds another address.
            InetAddress named = names.resolve(own.host()).getFirst();
            address = configured.isEmpty() ? named : names.resolve(configured).getFirst();
        } catch (UnknownHostException _) {
            return new NodeBinding(Outcome.UNKNOWN_NAME, null, values);
        }
        values += " address=" + address.getHostAddress();
        boolean isMissing = !LocalAddresses.canBind(address);
        boolean isHidden = configured.isEmpty()
                && address.isLoopbackAddress()
                && !members.stream().allMatch(member -> member.isLoopback(names));
        if (!isMissing && !isHidden) {
            return new NodeBinding(Outcome.AS_NAMED, address.isAnyLocalAddress() ? ALL : address, values);
        } else if (configured.isEmpty() && isTlsRequired) {
            return new NodeBinding(Outcome.WIDENED, ALL, values);
        }
        return isMissing
                ? new NodeBinding(Outcome.MISSING_ADDRESS, null, values)
                : new NodeBinding(Outcome.LOOPBACK_ONLY, address, values);
    }
}
