package io.epona.broker.admin.backup;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.AdminResponseEncoder;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.PrimaryCuts;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.transport.CutTokenFrames;
import io.epona.protocol.wire.CutStep;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * A shard's part in the cuts up to which the standbys of all shards apply their logs. Once armed with a cut's token, it
 * writes its mark when it first receives that token, from the supervisor or from a client, and then passes the token on
 * ahead of its output. Event loop only.
 */
public final class CutRequestHandler {
    /** The maximum time from a cut's mark to its end. It bounds the pause of the connections whose output is held. */
    private static final long LIMIT_MS = 500;

    /**
     * The time from the broker's start to its first cut. It lets clients replay their XA branches, which the
     * {@link BackupGuard} rolls back after that cut.
     */
    private static final long FIRST_CUT_DELAY_NS = TimeUnit.SECONDS.toNanos(3);

    private final Optional<PrimaryCuts> site;
    private final BackupGuard guard;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final long startedNs;

    /**
     * The cut that awaits its mark; null if there is none. Only one cut is armed or marked at a time, so that the cuts
     * of two supervisors have the same order on all shards.
     */
    private Armed armed;

    /** The cut that has its mark and awaits its end; null if there is none. */
    private Marked marked;

    private record Armed(long token, long expiryNs) {}

    private record Marked(long token, ShardCut contribution, BrokerEventLoop.Timer expiry) {}

    CutRequestHandler(Optional<PrimaryCuts> site, BackupGuard guard, BrokerEventLoop loop, EpochClock clock) {
        this.site = site;
        this.guard = guard;
        this.loop = loop;
        this.clock = clock;
        startedNs = site.isPresent() ? loop.nanoTime() : 0;
    }

    public void handle(AdminRequest request, CutStep step, long token, String text) throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        PrimaryCuts cuts = site.orElseThrow(() -> rejection("broker has no standby site, set site.partner"));
        ShardCut cut = parse(text);
        if (step == CutStep.ARM) {
            arm(token, cuts);
        } else if (step == CutStep.BEGIN) {
            onToken(token);
            requireMarked(token);
        } else if (step == CutStep.END) {
            end(token, cuts);
        } else if (step == CutStep.RELEASE && cut.isWhole()) {
            cuts.release(cut);
        }
        CutProgress progress = progress(cuts, step == CutStep.BEGIN ? marked.contribution() : ShardCut.NONE);
        request.respond(socket -> AdminResponseEncoder.cutTaken(socket, request.number(), progress));
    }

    private CutProgress progress(PrimaryCuts cuts, ShardCut contribution) {
        return cuts.progress(loop.nanoTime() - startedNs >= FIRST_CUT_DELAY_NS, contribution);
    }

    private static ShardCut parse(String text) throws RequestRejectedException {
        try {
            return ShardCut.parse(text);
        } catch (IllegalArgumentException _) {
            throw rejection("malformed cut: length=" + text.length());
        }
    }

    private void arm(long token, PrimaryCuts cuts) throws RequestRejectedException {
        if (token == 0) {
            throw rejection("cut has no token");
        }
        if (!progress(cuts, ShardCut.NONE).isReady()) {
            throw rejection("broker is not a shard whose standby follows it, or has only just started");
        }
        forget();
        armed = new Armed(token, loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CutTokenFrames.LIFETIME_MS));
    }

    /**
     * Writes the mark if this shard is armed with the token. That needs no permission, since only an administrator can
     * arm it.
     */
    public void onToken(long token) {
        if (token == CutTokenFrames.BEYOND_SEAL) {
            site.ifPresent(PrimaryCuts::onExposed);
        }
        if (armed == null || armed.token() != token) {
            return;
        }
        boolean isInTime = loop.nanoTime() - armed.expiryNs() < 0;
        armed = null;
        PrimaryCuts cuts = site.orElseThrow();
        if (isInTime && progress(cuts, ShardCut.NONE).isReady()) {
            guard.beforeSnapshot(clock.time());
            if (cuts.tryMark()) {
                marked = new Marked(token, cuts.contribution(), loop.schedule(LIMIT_MS, this::forget));
                loop.setCutToken(token);
            }
        }
    }

    private void requireMarked(long token) throws RequestRejectedException {
        if (marked == null || marked.token() != token) {
            throw rejection("shard has restarted, failed over or lost its standby, or the cut took too long: limitMs="
                    + LIMIT_MS);
        }
    }

    private void end(long token, PrimaryCuts cuts) throws RequestRejectedException {
        requireMarked(token);
        forget();
        // A successor may be serving clients already. If so, this mark is never committed, and so never shipped.
        if (!cuts.tryMark()) {
            throw rejection("shard has no standby that follows it, or its disk is full");
        }
    }

    private void forget() {
        if (marked != null) {
            marked.expiry().cancel();
            marked = null;
            loop.setCutToken(0);
        }
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
