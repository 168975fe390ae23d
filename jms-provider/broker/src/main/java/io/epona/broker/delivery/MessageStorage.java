package io.epona.broker.delivery;

import io.epona.broker.store.InMemoryMessageStore;
import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.store.JournalReferenceCounts;
import io.epona.broker.store.PendingCorruptionReports;

/**
 * The broker's message storage: the journal's writer and reference counts, the in-memory store, corruption reports, and
 * the origins of relocated records.
 */
public record MessageStorage(
        JournalEffectWriter effects,
        JournalReferenceCounts references,
        InMemoryMessageStore memory,
        PendingCorruptionReports damage,
        RelocationOrigins origins) {}
