/**
 * The effects: the broker's journal records, their encoders and their schema versions. Start at
 * {@link io.epona.broker.storage.effect.EffectType}, the catalogue, and
 * {@link io.epona.broker.storage.effect.JournalEffectWriter}. Event loop only.
 */
package io.epona.broker.storage.effect;
