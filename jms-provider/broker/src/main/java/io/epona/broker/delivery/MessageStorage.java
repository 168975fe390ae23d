package io.epona.broker.delivery;

import io.epona.broker.store.DamageReports;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.InMemoryMessageStore;
import io.epona.broker.store.LogReferences;

/**
 * The broker's message storage: the journal's writer and reference counts, the in-memory store, and corruption reports.
 */
public record MessageStorage(
        EffectWriter effects, LogReferences references, InMemoryMessageStore memory, DamageReports damage) {}
