package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.transaction.SendKeyReader;
import io.epona.broker.transaction.SendKeys;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.UndecidedIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Keeps a key in order while a cross-shard transaction is half committed. A branch that is prepared here may have
 * committed on its coordinator, so it <em>holds</em> the {@linkplain SendKeys keys} that it sends: a send or commit of
 * one of them that arrives later waits until the branch is completed. Event loop only.
 *
 * <p>Otherwise: 1. The coordinator commits, and releases the group that the transaction has consumed from. 2. The
 * client dies. 3. Another worker forwards the group's next message to this shard. 4. The shards finish the first
 * transaction.
 *
 * <p>The waits usually have no cycle. A coordinator's branch is undecided, and holds nothing. Any other holds once all
 * shards are prepared, so it waits for no destination: only for its coordinator, which is a lower shard, and for
 * earlier branches here. After a disconnect, a resent prepare or a restart, it may hold while another shard still waits
 * for a full destination, whose consumer may need the key. A timeout ends such a cycle.
 *
 * <p>The same requests also wait for {@link UndecidedIds}.
 */
public final class CrossShardKeyHolds {
    private final ShardMembership membership;
    private final SendKeyReader reader;
    private final UndecidedIds ids;
    private final MessageNumberSequence numbers;
    /** The branches that hold keys, in the order of their prepares. */
    private final List<Hold> holds = new ArrayList<>();

    private final class Hold {
        private final XaBranch branch;
        private final DestinationSendGate gate;
        private BooleanSupplier isStillPreparing;
        /** The keys to which the branch has sent; null until a request needs them. */
        private SendKeys keys;

        private boolean isReleased;

        Hold(XaBranch branch, BooleanSupplier isStillPreparing) {
            this.branch = branch;
            this.isStillPreparing = isStillPreparing;
            this.gate = DestinationSendGate.closedWhile(() -> !isReleased, this::describe);
        }

        private String describe() {
            return "an earlier cross-shard transaction with the same key is in doubt: xid=" + branch.xid()
                    + " coordinator=" + branch.coordinator();
        }

        boolean precedes(long arrival) {
            return branch.number() <= arrival && !isStillPreparing.getAsBoolean();
        }

        SendKeys keys() {
            if (keys == null) {
                keys = reader.keysOf(branch.work(), branch.producers());
            }
            return keys;
        }
    }

    /** @param recovered the branches in the journal */
    public CrossShardKeyHolds(
            Collection<XaBranch> recovered,
            ShardMembership membership,
            SendKeyReader reader,
            UndecidedIds ids,
            MessageNumberSequence numbers) {
        this.membership = membership;
        this.reader = reader;
        this.ids = ids;
        this.numbers = numbers;
        recovered.stream()
                .filter(this::mayHold)
                .sorted(Comparator.comparingLong(XaBranch::number))
                .forEach(branch -> holds.add(new Hold(branch, () -> false)));
    }

    private boolean mayHold(XaBranch branch) {
        return branch.roleOn(membership.shard()) == XaRole.PARTICIPANT
                && branch.work().sentCount() > 0;
    }

    /**
     * Makes a prepared branch hold its keys once all its shards are prepared. With two shards that is now, since this
     * one is prepared last. With more, another shard may still wait for a full destination, so the hold begins when the
     * client repeats the request or disconnects.
     */
    void onPrepare(XaBranch branch, BooleanSupplier isClientConnected) {
        Hold known = find(branch);
        if (known != null) {
            known.isStillPreparing = () -> false;
        } else if (mayHold(branch)) {
            holds.add(new Hold(branch, Integer.bitCount(branch.shards()) > 2 ? isClientConnected : () -> false));
        }
    }

    /** Called when a branch has committed or rolled back. */
    public void release(XaBranch branch) {
        Hold hold = find(branch);
        if (hold != null) {
            hold.isReleased = true;
            holds.remove(hold);
        }
    }

    private Hold find(XaBranch branch) {
        for (int i = 0; i < holds.size(); i++) {
            if (holds.get(i).branch == branch) {
                return holds.get(i);
            }
        }
        return null;
    }

    public UndecidedIds undecidedIds() {
        return ids;
    }

    /** Marks the arrival of a request. It does not wait for branches that are prepared later, which could starve it. */
    public long arrival() {
        return numbers.last();
    }

    /**
     * The gate that a message must wait for, or null.
     *
     * @param targets the destinations that store it
     */
    public DestinationSendGate gateFor(
            List<SendDestination> targets, SentMessage message, long producerId, long arrival) {
        for (int i = 0; i < holds.size(); i++) {
            Hold hold = holds.get(i);
            for (int j = 0; j < targets.size() && hold.precedes(arrival); j++) {
                if (hold.keys().contains(targets.get(j), message.group(), producerId)) {
                    return hold.gate;
                }
            }
        }
        return ids.gateFor(targets, message);
    }

    /** The gate that the commit of a local transaction must wait for, or null. */
    public DestinationSendGate gateFor(TransactionSendBuffer transaction, long producerId, long arrival) {
        DestinationSendGate held =
                hasAnyBefore(arrival) ? gateFor(reader.keysOf(transaction, producerId), arrival) : null;
        return held != null ? held : ids.gateFor(transaction);
    }

    /**
     * The gate that a branch must wait for, or null. A prepared branch is ordered by its prepare, and any other by the
     * first call of this method. For a prepared branch this is called at its commit, which proves that all shards are
     * prepared, so the branch holds its own keys while it waits.
     */
    DestinationSendGate gateFor(XaBranch branch) {
        Hold own = find(branch);
        if (own != null) {
            own.isStillPreparing = () -> false;
        }
        long arrival = branch.isPrepared() ? branch.number() - 1 : branch.arrive(arrival());
        DestinationSendGate held =
                hasAnyBefore(arrival) ? gateFor(reader.keysOf(branch.work(), branch.producers()), arrival) : null;
        return held != null ? held : ids.gateFor(branch.work());
    }

    private boolean hasAnyBefore(long arrival) {
        return !holds.isEmpty() && holds.getFirst().branch.number() <= arrival;
    }

    private DestinationSendGate gateFor(SendKeys keys, long arrival) {
        for (Hold hold : holds) {
            if (hold.precedes(arrival) && hold.keys().overlaps(keys)) {
                return hold.gate;
            }
        }
        return null;
    }
}
