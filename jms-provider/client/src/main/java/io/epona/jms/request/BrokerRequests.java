package io.epona.jms.request;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardTask;
import io.epona.protocol.wire.ChangeMembersEncoder;
import io.epona.protocol.wire.CloseConnectionEncoder;
import io.epona.protocol.wire.ReconcileShardEncoder;
import io.epona.protocol.wire.ReloadEncoder;
import io.epona.protocol.wire.SetShardMapEncoder;
import io.epona.protocol.wire.SetShardTaskEncoder;
import io.epona.protocol.wire.StepDownEncoder;
import java.util.List;

/** Defines the requests that control a broker, its connections and its shard map. */
public final class BrokerRequests {
    private BrokerRequests() {}

    public static AdminRequest<Void> closeConnection(String connection) {
        return new AdminRequest<>(
                ShardRouting.owner(ErrorCode.CLOSED),
                Void.class,
                "close connection=" + connection,
                List.of(connection),
                (request, buffer, offset, header) -> new CloseConnectionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .connection(connection)
                        .encodedLength());
    }

    public static AdminRequest<Void> reload() {
        return new AdminRequest<>(
                ShardRouting.ALL,
                Void.class,
                "reload",
                List.of(),
                (request, buffer, offset, header) -> new ReloadEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .encodedLength());
    }

    public static AdminRequest<Void> changeMembers(long version, String target) {
        return new AdminRequest<>(
                ShardRouting.ENTRY,
                Void.class,
                "change members version=" + version,
                List.of(target),
                (request, buffer, offset, header) -> new ChangeMembersEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .membershipVersion(version)
                        .target(target)
                        .encodedLength());
    }

    public static AdminRequest<Void> stepDown(long term) {
        return new AdminRequest<>(
                ShardRouting.ENTRY,
                Void.class,
                "step down term=" + term,
                List.of(),
                (request, buffer, offset, header) -> new StepDownEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .term(term)
                        .encodedLength());
    }

    /** Begins or ends the reconciliation of the receiving broker, a shard that was restored alone. */
    public static AdminRequest<Void> reconcileShard(int shard, ShardMap map, boolean isEnd) {
        String text = map.toString();
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "reconcile shard=" + shard,
                List.of(text),
                (request, buffer, offset, header) -> new ReconcileShardEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .shard((short) shard)
                        .end(AdminRequest.flag(isEnd))
                        .text(text)
                        .encodedLength());
    }

    /** Gives shard 0 a task, or null for none, with the next version of the map. */
    public static AdminRequest<Void> setShardTask(long mapVersion, ShardTask task) {
        String text = ShardTask.textOf(task);
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "set shard task",
                List.of(text),
                (request, buffer, offset, header) -> new SetShardTaskEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .mapVersion(mapVersion)
                        .text(text)
                        .encodedLength());
    }

    /** Makes the receiving broker this shard of a map. */
    public static AdminRequest<Void> setShardMap(int shard, ShardMap map) {
        String text = map.toString();
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "set shard map shard=" + shard,
                List.of(text),
                (request, buffer, offset, header) -> new SetShardMapEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .shard((short) shard)
                        .text(text)
                        .encodedLength());
    }
}
