package io.epona.broker.storage.index;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.message.selector.IndexedFieldHashes;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.List;

/** Computes the index keys of a record: fingerprints of a message's fields, or the message numbers it refers to. */
final class JournalRecordIndexKeys {
    /** The key of every large transaction's commit record, through which readers find its messages. */
    static final int COMMITTED = 0x434F4D4D;

    /** Messages that are consumed together usually have adjacent numbers, so a range of numbers shares one key. */
    private static final int NEIGHBOURS_SHIFT = 6;

    private static final int PRIME = 0x9E3779B1;

    private final IndexedFieldHashes hashes;
    private final IntArrayList keys = new IntArrayList();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final HistoryRunRecord run = new HistoryRunRecord();
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessagesRemovedDecoder removed = new MessagesRemovedDecoder();
    private final MessagesReturnedDecoder returned = new MessagesReturnedDecoder();
    private long lastNumber;

    JournalRecordIndexKeys(List<String> properties) {
        hashes = new IndexedFieldHashes(properties);
    }

    /** The key of the records that remove or requeue the message with this number. */
    static int ofNumber(long number) {
        long neighbours = number >>> NEIGHBOURS_SHIFT;
        int bits = (int) (neighbours ^ neighbours >>> Integer.SIZE) * PRIME;
        return bits ^ bits >>> Short.SIZE;
    }

    /** The highest message number added so far. */
    long lastNumber() {
        return lastNumber;
    }

    /** The keys of a record, valid until the next call. */
    IntArrayList of(JournalRecordView record) {
        keys.clear();
        return switch (EffectType.roleOf(record.type())) {
            case QUEUED, PENDING -> addMessages(record);
            case COMMIT -> addCommit();
            case ARCHIVED -> addRun(record);
            case REMOVAL -> addRemoved(record);
            case REQUEUE -> addReturned(record);
            case NONE -> keys;
        };
    }

    private IntArrayList addCommit() {
        keys.addInt(COMMITTED);
        return keys;
    }

    private IntArrayList addRemoved(JournalRecordView record) {
        removed.wrapAndApplyHeader(record.buffer(), record.offset(), header);
        for (MessagesRemovedDecoder.NumbersDecoder each : removed.numbers()) {
            addNumber(each.number());
        }
        return keys;
    }

    private IntArrayList addReturned(JournalRecordView record) {
        returned.wrapAndApplyHeader(record.buffer(), record.offset(), header);
        for (MessagesReturnedDecoder.MessagesDecoder each : returned.messages()) {
            addNumber(each.number());
        }
        return keys;
    }

    private IntArrayList addMessages(JournalRecordView record) {
        for (boolean isFound = message.wrap(record); isFound; isFound = message.next()) {
            if (encoded.wrap(message.buffer(), message.offset(), message.length())) {
                hashes.addTo(keys, encoded);
                lastNumber = message.isAdded() ? Math.max(lastNumber, message.number()) : lastNumber;
            }
        }
        return keys;
    }

    private IntArrayList addRun(JournalRecordView record) {
        run.wrap(record);
        while (run.next()) {
            StoredMessage retained = run.message();
            if (retained.isIntact() && encoded.wrap(retained.buffer(), retained.offset(), retained.length())) {
                hashes.addTo(keys, encoded);
            }
        }
        return keys;
    }

    private void addNumber(long number) {
        int key = ofNumber(number);
        if (keys.isEmpty() || keys.getInt(keys.size() - 1) != key) {
            keys.addInt(key);
        }
    }
}
