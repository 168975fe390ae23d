package io.epona.jms.xa;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which connections of a runtime are the same resource manager. A connection gets its id once, after its
 * handshake, since {@code isSameRM} must never change: Narayana asks again at commit, and ends a joined resource only
 * if it still returns true. A broker identifies only its current incarnation, so a new connection takes the id of an
 * open one that leads to the same broker. If none is recognized it gets another id, which costs a second branch and is
 * always safe. Thread-safe.
 */
public final class ResourceManagerIds {
    private final Map<Member, Id> members = new LinkedHashMap<>();

    /** A connection that does not route cannot join the branches of one that does, once there are shards. */
    public record Id(long origin, boolean isRouting) {}

    /**
     * Where a connection leads at the moment.
     *
     * @param address the hosts of its URI
     * @param incarnation of the broker, or shard 0, that it was last connected to; 0 for none
     * @param deploymentId that of the shard map; 0 for none
     */
    public record Endpoint(
            String address, boolean isRouting, long incarnation, long deploymentId, boolean isConnected) {
        private boolean isSameBroker(Endpoint other) {
            return incarnation != 0 && incarnation == other.incarnation
                    || deploymentId != 0 && deploymentId == other.deploymentId;
        }

        /** Whether it will reconnect to the other's broker, which has restarted or failed over. */
        private boolean isFollowing(Endpoint other) {
            return !isConnected && address.equals(other.address);
        }
    }

    /** An open connection. */
    public interface Member {
        /** Takes no lock. */
        Endpoint endpoint();
    }

    /** Registers a connection that has completed its handshake, and returns its id. */
    public synchronized Id add(Member member) {
        Endpoint own = member.endpoint();
        Id id = find(own, other -> other.isSameBroker(own))
                .or(() -> find(own, other -> other.isFollowing(own)))
                .orElse(new Id(own.deploymentId == 0 ? own.incarnation : own.deploymentId, own.isRouting));
        members.putIfAbsent(member, id);
        return members.get(member);
    }

    private Optional<Id> find(Endpoint own, Predicate<Endpoint> isMatch) {
        return members.entrySet().stream()
                .filter(each -> each.getValue().isRouting == own.isRouting
                        && isMatch.test(each.getKey().endpoint()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Forgets a closed connection, which keeps its id. */
    public synchronized void remove(Member member) {
        members.remove(member);
    }
}
