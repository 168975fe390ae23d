package io.epona.tools.inspect;

import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.effects.BodyReferencedDecoder;
import io.epona.broker.effects.Kind;

/** Describes the effects on external bodies. */
final class BodyRecordDescriber {
    private BodyRecordDescriber() {}

    static void addTo(EffectDescriberTable table) {
        table.add(new BodyChunkAddedDecoder(), (effect, fields) -> {
            fields.put("externalBody", effect.body());
            fields.put("index", (long) effect.index());
            fields.put("damaged", effect.damaged() != 0);
            fields.put("contentLength", (long) effect.contentLength());
        });
        table.add(new BodyReferencedDecoder(), (effect, fields) -> {
            fields.put("externalBody", effect.body());
            fields.put("transaction", effect.transaction());
            fields.put("number", effect.number());
            fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
            fields.put("name", effect.name());
        });
        table.add(new BodyDeletedDecoder(), (effect, fields) -> fields.put("externalBody", effect.body()));
    }
}
