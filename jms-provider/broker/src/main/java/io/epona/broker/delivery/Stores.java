package io.epona.broker.delivery;

import io.epona.broker.store.DamageReports;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.MessageMemory;

/** Where messages are kept: the journal, written by effects and referred to, and memory; and what was found damaged there. */
public record Stores(EffectWriter effects, LogReferences references, MessageMemory memory, DamageReports damage) {}
