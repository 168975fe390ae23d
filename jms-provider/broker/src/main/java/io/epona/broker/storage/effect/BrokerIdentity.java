package io.epona.broker.storage.effect;

import io.epona.broker.effects.BrokerIdSetDecoder;
import io.epona.broker.effects.BrokerIdSetEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.protocol.Durability;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.MutableDirectBuffer;

/**
 * A random id that tells a broker from others at the same address. It is an ordinary effect, so unlike the ids of the
 * journal and the cluster it survives a restore, a promotion and the conversion to or from a cluster.
 *
 * <p>It is assigned on first use, so that the machines cloned from one prepared data directory get different ones.
 * Event loop only.
 */
public final class BrokerIdentity implements JournaledState {
    /** The size of the record's content. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + BrokerIdSetEncoder.BLOCK_LENGTH;

    private long id;
    private long recordedAt;

    /** Returns 0 until an id is assigned. */
    public long id() {
        return id;
    }

    /** Chooses and journals the id. It must not be revealed until it is durable. */
    public void assign(JournalEffectWriter effects) {
        assert id == 0 : "broker has an id";
        id = new SecureRandom().nextLong(1, Long.MAX_VALUE);
        effects.require(Durability.FSYNC).run(() -> write(effects));
        recordedAt = effects.lastPosition();
    }

    private void write(JournalEffectWriter effects) {
        MutableDirectBuffer buffer = effects.claim(EffectType.BROKER_ID_SET, LENGTH);
        new BrokerIdSetEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .brokerId(id);
        effects.commit();
    }

    public void restore(BrokerIdSetDecoder effect, long position) {
        id = effect.brokerId();
        recordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return id == 0 ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (id != 0 && recordedAt < position && budget.admits(this::write)) {
            write(effects);
            recordedAt = effects.lastPosition();
        }
    }
}
