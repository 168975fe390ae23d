package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.xa.BranchPlacements;
import io.epona.jms.xa.ResourceManagerIds;
import io.epona.jms.xa.XaParticipantRegistry;
import io.epona.protocol.shard.ShardMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that connections share: the event loop and sockets, which exist while a connection needs them, and the
 * registry of XA branches. Thread-safe.
 */
public final class SharedClientResources {
    /**
     * The default runtime of the process. Nobody closes it, so its event loop may linger only where its thread cannot
     * pin the class loader of an undeployed application.
     */
    public static final SharedClientResources SHARED = new SharedClientResources(
            ClientPlatform.SYSTEM, new RejectedLogins(true), ClassLoaderLeakWorkaround.isOnClassPath());

    private final ClientPlatform platform;
    private final SharedClientEventLoop loop;
    private final RejectedLogins rejections;
    private final List<XaParticipantRegistry> participants = Stream.generate(XaParticipantRegistry::new)
            .limit(ShardMap.MAX_SHARDS)
            .toList();
    private final BranchPlacements placements = new BranchPlacements();
    private final ResourceManagerIds resourceManagerIds = new ResourceManagerIds();
    private final SilentShards silentShards = new SilentShards();

    public SharedClientResources(ClientPlatform platform) {
        this(platform, new RejectedLogins(), false);
    }

    private SharedClientResources(ClientPlatform platform, RejectedLogins rejections, boolean lingers) {
        this.rejections = rejections;
        this.platform = platform;
        this.loop = new SharedClientEventLoop(platform, lingers);
    }

    public ClientPlatform platform() {
        return platform;
    }

    SharedClientEventLoop loop() {
        return loop;
    }

    /** The participants of branches on the shards with this number, or on brokers without shards for 0. */
    public XaParticipantRegistry participants(int shard) {
        return participants.get(shard);
    }

    public ResourceManagerIds resourceManagerIds() {
        return resourceManagerIds;
    }

    public RejectedLogins rejections() {
        return rejections;
    }

    public SilentShards silentShards() {
        return silentShards;
    }

    public BranchPlacements placements() {
        return placements;
    }
}
