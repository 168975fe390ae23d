package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.SiteStatus;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ClusterMemberRow;
import io.epona.protocol.report.MembershipRow;
import io.epona.protocol.report.ReportType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An operator's client of a site. Each call connects to the node that speaks for the site, and blocks. After a
 * {@link RequestRejectedException} the roles are unchanged, and after an {@link IOException} the outcome is unknown.
 * Thread-safe.
 */
public final class SiteAdmin {
    /** The agent may take this long to accept a call. */
    private static final long CALL_MS = 10_000;

    private static final long RETRY_MS = 200;

    private final SiteEndpoint site;
    private final long timeoutMs;

    /** @param timeout for finding the node, and again for the outcome of a command */
    public SiteAdmin(SiteEndpoint site, Duration timeout) {
        this.site = site;
        this.timeoutMs = timeout.toMillis();
    }

    public SiteEndpoint endpoint() {
        return site;
    }

    public SiteStatus status() throws IOException, RequestRejectedException {
        return SiteCodec.status(callIdempotent(FrameType.STATUS, new BlockWriter()));
    }

    /** The site's cluster as its leader sees it; empty for a single broker. */
    public List<ClusterMemberRow> cluster() throws IOException, RequestRejectedException {
        return RowCodec.decode(call(FrameType.CLUSTER, new BlockWriter()), ReportType.CLUSTER);
    }

    /** The members of the site's cluster, and their change; empty for a single broker. */
    public Optional<MembershipRow> membership() throws IOException, RequestRejectedException {
        return RowCodec.decode(call(FrameType.MEMBERSHIP, new BlockWriter()), ReportType.MEMBERSHIP).stream()
                .findFirst();
    }

    /** See {@code EponaAdmin.changeMembers}. */
    public void changeMembers(long version, String target) throws IOException, RequestRejectedException {
        call(FrameType.CHANGE_MEMBERS, new BlockWriter().number(version).text(target));
    }

    /**
     * Makes this site the primary without loss. Does nothing if it is the primary. A cancelled switchover is a
     * rejection.
     */
    public RoleChange switchOver() throws IOException, RequestRejectedException {
        return SiteCodec.roleChange(callIdempotent(FrameType.SWITCH_OVER, new BlockWriter().number(timeoutMs)));
    }

    /** Makes this site the primary without the other one. */
    public RoleChange promote() throws IOException, RequestRejectedException {
        return SiteCodec.roleChange(call(FrameType.PROMOTE, new BlockWriter().number(timeoutMs)));
    }

    /** Sets the site's journal aside, and starts a bootstrap. Returns the status before that. */
    public SiteStatus reseed() throws IOException, RequestRejectedException {
        return SiteCodec.status(call(FrameType.RESEED, new BlockWriter()));
    }

    /** Repeats the request if the node has lost its agent since it was found. */
    private BlockReader callIdempotent(FrameType type, BlockWriter request)
            throws IOException, RequestRejectedException {
        Deadline deadline = Deadline.in(timeoutMs);
        while (true) {
            try {
                return call(type, request);
            } catch (NoAgentException e) {
                if (deadline.hasPassed() || !LinkThreads.pause(RETRY_MS)) {
                    throw e;
                }
            }
        }
    }

    private BlockReader call(FrameType type, BlockWriter request) throws IOException, RequestRejectedException {
        try (LinkThreads threads = new LinkThreads();
                SiteConnection connection = connect(threads)) {
            connection.extendTimeout(timeoutMs + CALL_MS);
            return connection.call(type, request);
        }
    }

    private SiteConnection connect(LinkThreads threads) throws RequestRejectedException {
        try {
            return AgentSearch.connect(site, threads, Deadline.in(timeoutMs));
        } catch (IOException e) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
    }
}
