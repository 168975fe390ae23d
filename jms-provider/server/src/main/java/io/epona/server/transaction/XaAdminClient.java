package io.epona.server.transaction;

import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.xa.XaBranchInfo;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;

/** Lists and resolves a broker's XA branches, on a new connection for each call. Thread-safe; blocks. */
public record XaAdminClient(BrokerUriAndCredentials target) {
    /** Creates a client for a broker; a null user means anonymous access. */
    public static XaAdminClient of(EponaUri uri, String user, String password) throws JMSException {
        return new XaAdminClient(new BrokerUriAndCredentials(uri, Credentials.of(user, password)));
    }

    /**
     * Returns all active and prepared branches, and the heuristic outcomes that operators have decided. A branch has a
     * row for each of its shards.
     *
     * @param onPartial receives the shards that are left out because they are unreachable
     */
    public List<XaBranchRow> list(Consumer<List<Integer>> onPartial) throws JMSException {
        ShardedConnection connection = ShardedConnection.openAdministrative(target, SharedClientResources.SHARED);
        try {
            List<ClientSession> shards = connection.openSession(false).shards().all();
            List<XaBranchRow> rows = new ArrayList<>();
            for (ClientSession session : shards) {
                if (shards.size() > 1 && !connection.isConnected(session.shard())) {
                    onPartial.accept(List.of(session.shard()));
                    continue;
                }
                for (XaBranchInfo branch : session.branches().list(true)) {
                    rows.add(XaBranchRow.of(branch, shards.size() > 1 ? session.shard() : null));
                }
            }
            return rows;
        } finally {
            connection.close();
        }
    }

    /** @throws XAException if the broker did not complete the branch */
    public void decide(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        ShardedConnection connection = ShardedConnection.openAdministrative(target, SharedClientResources.SHARED);
        try {
            connection.openSession(false).branches().complete(verb, xid);
        } finally {
            connection.close();
        }
    }
}
