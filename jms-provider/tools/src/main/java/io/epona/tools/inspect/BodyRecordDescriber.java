package io.epona.tools.inspect;

import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.effects.BodyIndexedDecoder;
import io.epona.broker.effects.BodyReferencedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.storage.effect.EffectHandler;

/** Describes the effects on external bodies. */
final class BodyRecordDescriber implements EffectHandler.Bodies {
    private final EffectFields fields;

    BodyRecordDescriber(EffectFields fields) {
        this.fields = fields;
    }

    @Override
    public void onBodyChunkAdded(BodyChunkAddedDecoder effect, long position) {
        fields.put("externalBody", effect.body());
        fields.put("index", (long) effect.index());
        fields.put("damaged", effect.damaged() != 0);
        fields.put("contentLength", (long) effect.contentLength());
    }

    @Override
    public void onBodyReferenced(BodyReferencedDecoder effect, long position) {
        fields.put("externalBody", effect.body());
        fields.put("transaction", effect.transaction());
        fields.put("number", effect.number());
        fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
        fields.put("name", effect.name());
    }

    @Override
    public void onBodyDeleted(BodyDeletedDecoder effect, long position) {
        fields.put("externalBody", effect.body());
    }

    @Override
    public void onBodyIndexed(BodyIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=BodyIndexed");
    }
}
