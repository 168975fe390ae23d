package io.epona.bridge.flow;

import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Finds a broker's XA branches that stay prepared. No count of a queue has the messages that such a branch has sent,
 * some brokers also hide those that it has received, and XA does not tell which queues it has used.
 */
public final class InDoubtBranches {
    /** A transaction manager that is running completes a branch much sooner. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private InDoubtBranches() {}

    /** Blocks. Zero for a client without XA. */
    public static int count(Provider provider) throws JMSException, XAException {
        if (!provider.hasXa()) {
            return 0;
        }
        try (ProviderSession connection = provider.connect(true, null)) {
            Set<String> branches = prepared(provider, connection);
            long startNs = System.nanoTime();
            while (!branches.isEmpty() && System.nanoTime() - startNs < GRACE_NS) {
                LockSupport.parkNanos(POLL_NS);
                branches.retainAll(prepared(provider, connection));
            }
            return branches.size();
        }
    }

    private static Set<String> prepared(Provider provider, ProviderSession connection) throws XAException {
        HexFormat hex = HexFormat.of();
        return Stream.ofNullable(connection.resource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .flatMap(Stream::of)
                // The deliveries of a failed flow concern only its own queue, if the count of that shows it.
                .filter(xid -> !(provider.countsPreparedReceives() && BatchBranch.isAtSource(xid)))
                .map(xid -> hex.formatHex(xid.getGlobalTransactionId()) + " " + hex.formatHex(xid.getBranchQualifier()))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
