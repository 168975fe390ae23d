package io.epona.tools.inspect;

import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.effects.BodyIndexedDecoder;
import io.epona.broker.effects.BodyReferencedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.storage.effect.EffectHandler;
import java.util.function.Consumer;

/** Describes the effects on external bodies. */
final class BodyRecordDescriber implements EffectHandler.Bodies {
    private final Consumer<EffectRow> rows;

    BodyRecordDescriber(Consumer<EffectRow> rows) {
        this.rows = rows;
    }

    @Override
    public void onBodyChunkAdded(BodyChunkAddedDecoder effect, long position) {
        rows.accept(new EffectRows.BodyChunkAdded(
                effect.body(), effect.index(), effect.damaged() != 0, effect.contentLength()));
    }

    @Override
    public void onBodyReferenced(BodyReferencedDecoder effect, long position) {
        String kind = effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic";
        rows.accept(new EffectRows.BodyReferenced(
                effect.body(), effect.transaction(), effect.number(), kind, effect.name()));
    }

    @Override
    public void onBodyDeleted(BodyDeletedDecoder effect, long position) {
        rows.accept(new EffectRows.BodyDeleted(effect.body()));
    }

    @Override
    public void onBodyIndexed(BodyIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=BodyIndexed");
    }
}
