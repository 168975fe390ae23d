package io.epona.server.backup;

import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.protocol.EponaUri;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A connection to each shard of a deployment, with the options and credentials of the command. Blocks. */
final class RemoteShards implements AutoCloseable {
    private final BrokerUriAndCredentials login;
    private final Map<Integer, RemoteBackupSource> sources = new TreeMap<>();

    RemoteShards(BrokerUriAndCredentials login) {
        this.login = login;
    }

    /**
     * Connects to all shards, and returns the current map.
     *
     * @param known the map of any shard, which may be behind that of shard 0
     */
    ShardMap connect(ShardMap known) throws IOException {
        ShardMap map = connect(known, 0);
        for (int shard : map.addresses().tailMap(1).keySet()) {
            connect(map, shard);
        }
        return map;
    }

    private ShardMap connect(ShardMap map, int shard) throws IOException {
        EponaUri uri = login.uri().withHostsOf(EponaUri.parse(map.addresses().get(shard)));
        String which = map.describe(ShardSets.of(shard));
        Optional<RemoteBackupSource.Membership> found;
        try {
            sources.put(shard, new RemoteBackupSource(new BrokerUriAndCredentials(uri, login.credentials())));
            found = sources.get(shard).membership();
        } catch (IOException | JMSException e) {
            throw new IOException("a backup needs all shards: " + which + " cause=" + e.getMessage(), e);
        }
        return found.filter(it -> it.shard() == shard
                        && it.map().id() == map.id()
                        && it.map().version() + 1 >= map.version())
                .orElseThrow(
                        () -> new IOException("broker at a shard's address is not that shard: it has lost its data,"
                                + " was restored without the others, or has not joined yet: " + which))
                .map();
    }

    Map<Integer, RemoteBackupSource> sources() {
        return sources;
    }

    @Override
    public void close() {
        sources.values().forEach(RemoteBackupSource::close);
    }
}
