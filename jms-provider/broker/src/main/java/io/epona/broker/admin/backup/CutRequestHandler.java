package io.epona.broker.admin.backup;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.AdminResponseEncoder;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.PrimaryCuts;
import io.epona.broker.transaction.xa.BackupFence;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.wire.CutStep;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * A shard's part in the cuts up to which the standbys of all shards apply their logs. It holds its output from its mark until all shards have
 * written theirs, as for a backup, but waits for no fsync. Event loop only.
 */
public final class CutRequestHandler {
    /** The longest pause that a shard or supervisor causes by failing during a cut. */
    private static final long HOLD_MS = 500;

    /** The first cut of a run {@linkplain BackupFence fences} the XA branches that clients have not replayed by then. */
    private static final long FIRST_CUT_DELAY_NS = TimeUnit.SECONDS.toNanos(3);

    private final Optional<PrimaryCuts> site;
    private final BackupFence fence;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final long startedNs;

    /** Null between cuts. There is only one, so that the cuts of two supervisors have the same order on all shards. */
    private Hold hold;

    private record Hold(ShardCut contribution, Runnable release, BrokerEventLoop.Timer expiry) {}

    CutRequestHandler(Optional<PrimaryCuts> site, BackupFence fence, BrokerEventLoop loop, EpochClock clock) {
        this.site = site;
        this.fence = fence;
        this.loop = loop;
        this.clock = clock;
        startedNs = site.isPresent() ? loop.nanoTime() : 0;
    }

    public void handle(AdminRequest request, CutStep step, String text) throws RequestRejectedException {
        request.check(() -> request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER));
        PrimaryCuts cuts = site.orElseThrow(() -> rejection("broker has no standby site, set site.partner"));
        ShardCut cut = parse(text);
        if (step == CutStep.BEGIN) {
            begin(request, cuts);
        } else if (step == CutStep.END) {
            end(cut, cuts);
        } else if (step == CutStep.RELEASE && cut.isWhole()) {
            cuts.release(cut);
        }
        CutProgress progress = progress(cuts, step == CutStep.BEGIN ? hold.contribution() : ShardCut.NONE);
        request.respond(socket -> AdminResponseEncoder.cutTaken(socket, request.number(), progress));
    }

    private CutProgress progress(PrimaryCuts cuts, ShardCut contribution) {
        return cuts.progress(loop.nanoTime() - startedNs >= FIRST_CUT_DELAY_NS, contribution);
    }

    private static ShardCut parse(String text) throws RequestRejectedException {
        try {
            return ShardCut.parse(text);
        } catch (IllegalArgumentException e) {
            throw rejection("malformed cut: length=" + text.length());
        }
    }

    private void begin(AdminRequest request, PrimaryCuts cuts) throws RequestRejectedException {
        if (!progress(cuts, ShardCut.NONE).isReady()) {
            throw rejection("broker is not a shard whose standby follows it, or has only just started");
        }
        endHold();
        fence.beforeSnapshot(clock.time());
        cuts.mark();
        hold = new Hold(cuts.contribution(), request.holdOtherClients(), loop.schedule(HOLD_MS, this::endHold));
    }

    /** A cut that is not whole is abandoned. */
    private void end(ShardCut cut, PrimaryCuts cuts) throws RequestRejectedException {
        boolean hasLasted =
                hold != null && cut.parts().containsAll(hold.contribution().parts());
        endHold();
        if (hasLasted) {
            // A successor may be serving clients already. If so, this mark is never committed, and so never shipped.
            cuts.mark();
        } else if (cut.isWhole()) {
            throw rejection("shard has restarted or failed over, or the cut took too long: limitMs=" + HOLD_MS);
        }
    }

    private void endHold() {
        if (hold != null) {
            hold.expiry().cancel();
            hold.release().run();
            hold = null;
            loop.requestCycle();
        }
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
