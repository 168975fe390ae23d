package io.epona.server.journal;

import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.JournalEffectDescriber;
import io.epona.tools.inspect.JournalEffectDescription;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the intact records of a journal, and collects its damaged regions. */
final class JournalVerification implements JournalVisitor, Closeable {
    private final JournalScanProgress progress;
    private final JournalEffectDescriber describer = new JournalEffectDescriber(false);
    private final JournalContentSummary content = new JournalContentSummary();
    private final List<DamagedJournalRegion> findings = new ArrayList<>();
    private final Map<Long, List<LostJournalRecord>> lostMessages = new HashMap<>();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final HistoryRunRecord run = new HistoryRunRecord();
    private final List<Long> damagedMessages = new ArrayList<>();
    private DamagedJournalRegion latest;
    private long lastNumber;
    private long recordCount;
    private long batchCount;

    JournalVerification(JournalScanProgress progress) {
        this.progress = progress;
    }

    long recordCount() {
        return recordCount;
    }

    long batchCount() {
        return batchCount;
    }

    /** Returns the damaged regions in log order. */
    List<DamagedJournalRegion> findings() {
        return findings;
    }

    /** The positions of intact records whose messages fail their own checksums. */
    List<Long> damagedMessages() {
        return damagedMessages;
    }

    /** Returns the tally of the intact records. */
    JournalContentSummary content() {
        return content;
    }

    /** Audits a journal without findings. Closes the tally first, since the heap need not hold the backlog twice. */
    OfflineConsistencyCheck audit(Path directory) throws IOException {
        assert findings.isEmpty() : "the findings need the tally";
        content.close();
        return OfflineConsistencyCheck.of(directory);
    }

    @Override
    public void onRecord(JournalRecordView view) {
        recordCount += latest != null && latest.contains(view.position()) ? 0 : 1;
        List<JournalEffectDescription> effects = describer.describe(view);
        content.addAll(effects, view);
        if (view.version() <= EffectsSchemaVersions.SUPPORTED
                && (message.wrap(view) && !message.areAllIntact() || run.wrap(view) && !run.isIntact())) {
            damagedMessages.add(view.position());
        }
        effects.forEach(effect -> onEffect(effect, view.position()));
        progress.at(view.position());
    }

    private void onEffect(JournalEffectDescription effect, long position) {
        if (effect.effectType() == EffectType.MESSAGE_ADDED) {
            lastNumber = effect.messageNumbers().getFirst();
            if (latest != null) {
                latest.onMessage(lastNumber, position);
            }
        } else if (effect.effectType() == EffectType.MESSAGES_REMOVED && !lostMessages.isEmpty()) {
            onRemoved(effect);
        }
    }

    private void onRemoved(JournalEffectDescription effect) {
        for (long number : effect.messageNumbers()) {
            lostMessages
                    .getOrDefault(number, List.of())
                    .forEach(record -> effect.queueNumbers().forEach(record::onRemoved));
        }
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        batchCount++;
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        latest = new DamagedJournalRegion(damage, lastNumber);
        findings.add(latest);
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        for (JournalEffectDescription effect : isIntact ? describer.describe(view) : describeDamaged(view)) {
            addLost(new LostJournalRecord(view.position(), isIntact, effect));
        }
    }

    private void addLost(LostJournalRecord record) {
        if (latest.addLost(record)) {
            for (long number : record.containedMessage()) {
                lostMessages.computeIfAbsent(number, _ -> new ArrayList<>()).add(record);
            }
        }
    }

    /** Decodes a damaged record on a best-effort basis. */
    private List<JournalEffectDescription> describeDamaged(JournalRecordView view) {
        try {
            return describer.describe(view);
        } catch (RuntimeException _) {
            // A damaged length or enum can make a decoder throw anything. The type may still be correct.
            return List.of(JournalEffectDescription.undecodable(describer.typeOf(view)));
        }
    }

    @Override
    public void close() {
        content.close();
    }
}
